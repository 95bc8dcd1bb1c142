package org.waggle.driver.run.journal;

import java.util.Optional;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.executor.rollout.vllm.NoServerException;

/** Finds Waggle's own failure in one that Spark may have wrapped. */
public final class Failures {
    private Failures() {}

    /** Returns the failure that explains this one; empty if it is not Waggle's own. */
    public static Optional<RunException> known(Exception failure) {
        return NoServerException.in(failure).or(() -> RunException.in(failure));
    }

    /** Returns whether the {@link #known} failure is of a kind. */
    public static boolean is(FailureKind kind, Exception failure) {
        return known(failure).filter(own -> own.kind() == kind).isPresent();
    }

    /** Returns whether a model's gradient or sampled log-probabilities were not finite. */
    public static boolean isDivergence(Exception failure) {
        return known(failure)
                .filter(known -> known.kind() == FailureKind.NUMERIC || Term.DIVERGED.isIn(known.marked()))
                .isPresent();
    }
}
