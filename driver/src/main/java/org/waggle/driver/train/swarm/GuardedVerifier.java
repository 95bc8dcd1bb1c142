package org.waggle.driver.train.swarm;

import org.waggle.common.data.Problem;
import org.waggle.common.data.Rejection;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.data.Verdict;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Task;
import org.waggle.executor.call.guard.Guarded;

/**
 * Verifies untrusted peers' problems on the driver, with a timeout. If the task fails on a problem, that problem is
 * rejected as unverifiable, because a peer's input must not end the run.
 */
record GuardedVerifier(Guarded<Task> guarded) implements Task {
    @Override
    public Verdict verdict(Problem problem) {
        try {
            return guarded.call("a peer's problem", task -> task.verdict(problem));
        } catch (RunException e) {
            if (e.kind() != FailureKind.INPUT) {
                throw e;
            }
            return new Verdict.Refused(Rejection.UNVERIFIABLE, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public long size(Split split) {
        return guarded.component().size(split);
    }

    @Override
    public Problem problem(Seed seed, Split split, long index) {
        return guarded.component().problem(seed, split, index);
    }
}
