package org.waggle.driver.train.context;

import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

/**
 * Lets another thread request that training stop. A step is aborted immediately while the previous state is still
 * intact. Once one of its updates has begun, the step is completed first.
 */
public final class StopSignal {
    private final Runnable interrupt;
    private boolean requested;
    private boolean committed;

    /**
     * Creates a signal with no stop requested.
     *
     * @param interrupt aborts the current work, causing an exception in the thread that waits for it
     */
    public StopSignal(Runnable interrupt) {
        this.interrupt = interrupt;
    }

    /** Returns a signal that cancels the session's running jobs. */
    public static StopSignal of(JavaSparkContext spark) {
        return new StopSignal(spark.sc()::cancelAllJobs);
    }

    /** Returns a signal that cancels only the jobs with a tag, for a session that also runs the user's own jobs. */
    public static StopSignal of(JavaSparkContext spark, String jobTag) {
        return new StopSignal(() -> spark.cancelJobsWithTag(jobTag));
    }

    /** Returns a signal that cancels nothing, for callers that never request a stop. */
    public static StopSignal never() {
        return new StopSignal(() -> {});
    }

    /**
     * Requests a stop and interrupts the current work. If the step is already committed to finishing, the stop is
     * deferred instead.
     */
    public synchronized void request() {
        requested = true;
        if (!committed) {
            interrupt.run();
        }
    }

    /** Withdraws the request, so that work that has stopped can start again. */
    public synchronized void withdraw() {
        requested = false;
    }

    /** Returns whether a stop was requested. */
    public synchronized boolean isRequested() {
        return requested;
    }

    /** Returns whether stops are deferred, as they are between a step's first update and its end. */
    public synchronized boolean isCommitted() {
        return committed;
    }

    /** Returns whether a stop was requested and is not deferred, so that the current work is being aborted. */
    public synchronized boolean isAborting() {
        return isRequested() && !isCommitted();
    }

    /**
     * Throws if a stop was requested and the step can still be aborted.
     *
     * @throws RunException of kind {@link FailureKind#STOPPED}
     */
    public synchronized void check() {
        if (isAborting()) {
            throw new RunException(FailureKind.STOPPED, "Stopped");
        }
    }

    /**
     * Commits to finishing the step, deferring any later stop request.
     *
     * @throws RunException of kind {@link FailureKind#STOPPED} if a stop was requested before the step was committed
     */
    public synchronized void commit() {
        check();
        committed = true;
    }

    /** Commits to finishing the work that follows, even if a stop was already requested. */
    public synchronized void finish() {
        committed = true;
    }

    /** Allows stopping again, once the step is over and the state is consistent. */
    public synchronized void release() {
        committed = false;
    }
}
