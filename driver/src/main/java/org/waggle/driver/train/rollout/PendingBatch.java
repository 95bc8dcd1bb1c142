package org.waggle.driver.train.rollout;

import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.plan.Lookahead;
import org.waggle.driver.train.stage.ScoreStage.Scored;
import org.waggle.executor.call.guard.Background;

/** A batch whose Spark jobs are submitted from a second driver thread, so that they run beside the training loop's. */
final class PendingBatch implements Lookahead {
    private static final int POLL_MILLIS = 100;

    private final RunContext context;
    private final String jobTag = "waggle-" + UUID.randomUUID();
    private final FutureTask<Scored> batch;
    private final Thread thread;

    private PendingBatch(RunContext context, Supplier<Scored> sampling) {
        this.context = context;
        this.batch = new FutureTask<>(() -> {
            context.spark().sc().addJobTag(jobTag);
            // A cancelled lane must free its task slot without waiting for the servers.
            context.spark().sc().setInterruptOnCancel(true);
            return sampling.get();
        });
        // A new thread, unlike a pooled one, inherits the caller's job group and scheduler pool.
        this.thread = Background.daemons("waggle-lookahead").newThread(batch);
    }

    static PendingBatch start(RunContext context, Supplier<Scored> sampling) {
        PendingBatch pending = new PendingBatch(context, sampling);
        pending.thread.start();
        return pending;
    }

    /** Returns the batch, or throws what its jobs threw. */
    Scored take() {
        return Background.await(batch);
    }

    @Override
    public void await() {
        while (thread.isAlive() && !context.stop().isRequested()) {
            join(POLL_MILLIS);
        }
        close();
    }

    @Override
    public void close() {
        if (batch.cancel(true)) {
            // The thread ends first, so that it cannot submit another job.
            join(0);
            context.spark().sc().cancelJobsWithTag(jobTag);
        }
    }

    private void join(int millis) {
        try {
            thread.join(millis);
        } catch (InterruptedException e) {
            throw RunException.interrupted(FailureKind.INTERNAL, "Cannot continue: interrupted while sampling", e);
        }
    }
}
