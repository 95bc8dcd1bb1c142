package org.waggle.executor.reward.judge;

import java.util.Optional;
import org.waggle.common.spi.Reward;

/** A reward that asks a model, which may be one of the recipe's. */
public interface ModelJudge extends Reward {
    /** The model that is opened in each process that scores; none if a server has it. */
    Optional<JudgeModel> asked();
}
