package org.waggle.executor.score.reward.external;

import java.util.Optional;
import org.waggle.common.spi.Reward;

/** A reward implemented as a Python function, whose signature can be checked without calling it. */
public interface PythonFunction extends Reward {
    /**
     * Loads the function, and returns why it cannot take the arguments of a call; empty if it can.
     *
     * @throws org.waggle.common.failure.RunException if it cannot be loaded
     */
    Optional<String> mismatch(PlannedCall call);
}
