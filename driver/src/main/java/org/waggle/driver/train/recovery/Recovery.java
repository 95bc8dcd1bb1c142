package org.waggle.driver.train.recovery;

import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.observe.progress.RunConsole;

/**
 * Rolls back to the latest checkpoint, without restarting the driver, when the only copies of some state are lost with
 * their executors. The number of rollbacks per checkpoint is limited.
 */
public final class Recovery {
    /** Maximum number of rollbacks to the same checkpoint. */
    static final int LIMIT = 3;

    private static final int POLL_MILLIS = 100;
    private static final int PATIENCE_SECONDS = 60;

    private final JavaSparkContext spark;
    private final RunConsole console;
    private final ResumeHint resume;
    private final IntSupplier checkpoint;
    private final IntSupplier lastStep;
    private final ExecutorLosses losses;

    private int before = -1;
    private int times;

    /**
     * Sets up recovery for a run.
     *
     * @param resume how to resume the run if recovery fails
     * @param checkpoint step of the latest checkpoint, or 0 if there is none
     * @param lastStep the last finished step
     * @param losses is notified of removed executors and of rollbacks
     */
    public Recovery(
            JavaSparkContext spark,
            RunConsole console,
            ResumeHint resume,
            IntSupplier checkpoint,
            IntSupplier lastStep,
            ExecutorLosses losses) {
        this.losses = losses;
        this.spark = spark;
        this.console = console;
        this.resume = resume;
        this.checkpoint = checkpoint;
        this.lastStep = lastStep;
    }

    /**
     * Runs {@code attempt}, and retries it whenever state is lost.
     *
     * @param attempt resumes from the latest checkpoint
     * @throws RunException of kind {@link FailureKind#LOST} if state is lost too often, or Spark has stopped; of kind
     *     {@link FailureKind#RESOURCE} if a lack of memory caused the last loss
     */
    public <T> T run(Supplier<T> attempt) {
        spark.sc().addSparkListener(losses);
        try (OwnJobs jobs = OwnJobs.open(spark)) {
            return retry(attempt, jobs);
        } finally {
            spark.sc().removeSparkListener(losses);
        }
    }

    private <T> T retry(Supplier<T> attempt, OwnJobs jobs) {
        while (true) {
            try {
                return attempt.get();
            } catch (Exception e) {
                // Includes SparkException, a checked exception that Scala does not declare.
                String sign = LostState.sign(e).orElse("");
                if (sign.isEmpty()) {
                    throw e;
                }
                fallBack(e, sign, jobs);
            }
        }
    }

    private void fallBack(Exception failure, String sign, OwnJobs jobs) {
        int step = checkpoint.getAsInt();
        times = step > before ? 1 : times + 1;
        before = step;
        if (times > LIMIT || spark.sc().isStopped() || !isIdle(jobs)) {
            throw losses.shortage()
                    .map(shortage -> shortage.explain(failure, resume))
                    .orElseGet(() -> LostState.explain(failure, sign, resume));
        }
        String cause = losses.shortage().map(MemoryShortage::text).orElse(sign);
        losses.rolledBack();
        console.warn(WarningKind.LOST_STATE.of(
                "training state was lost with its executors (%s); restoring the checkpoint after step %d: %s repeated (attempt %d of %d for this checkpoint)"
                        .formatted(cause, step, repeated(step), times, LIMIT)));
    }

    private String repeated(int step) {
        int finished = Math.max(0, lastStep.getAsInt() - step);
        return finished == 0
                ? "the current step is"
                : "%d finished %s and the current one are".formatted(finished, finished == 1 ? "step" : "steps");
    }

    /**
     * Cancels the run's jobs, releases its RDDs and returns whether its tasks ended in time. Old tasks must not write
     * while their steps are repeated.
     */
    private boolean isIdle(OwnJobs jobs) {
        jobs.cancel();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(rpcTimeoutSeconds() + PATIENCE_SECONDS);
        while (jobs.hasRunningTasks() && System.nanoTime() < end) {
            if (!paused()) {
                return false;
            }
        }
        return !jobs.hasRunningTasks();
    }

    /**
     * Returns Spark's RPC timeout. A task waits this long if it requests a shuffle that was just released, because
     * Spark never answers that request.
     */
    private long rpcTimeoutSeconds() {
        SparkConf conf = spark.getConf();
        return conf.getTimeAsSeconds("spark.rpc.askTimeout", conf.get("spark.network.timeout", "120s"));
    }

    private static boolean paused() {
        try {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
