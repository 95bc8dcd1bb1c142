package org.waggle.driver.train.recovery;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.driver.spark.state.Replication;
import org.waggle.driver.train.context.RunContext;

/**
 * Limits the work lost with an executor, through a second replica or recovery checkpoints
 * (docs/internals/decisions/state.md). Both measures depend on wall-clock time, and neither affects results. An
 * instance lasts until the next rollback or the next part of the run.
 */
public final class StateProtection {
    private static final Duration MAX_REPEATED = Duration.ofMinutes(10);

    /**
     * The per-step decay factor of the moving average of seconds per update. The average adapts to a new phase within a
     * few steps.
     */
    private static final double DECAY = 0.7;

    private final Replication replication;
    private final ExecutorLosses losses;
    private final Supplier<Executors> executors;
    private double recentSeconds;
    private double recentUpdates;
    private double lastSeconds;
    private double unsavedSeconds;
    private int steps;
    private int announced;

    /**
     * The executors that are registered now.
     *
     * @param count their number; 0 in local mode, where no executor can be lost
     * @param cores their total number of cores
     */
    record Executors(int count, int cores) {
        static Executors of(JavaSparkContext spark) {
            // The status tracker also lists the driver.
            int count = Math.max(1, spark.sc().statusTracker().getExecutorInfos().length - 1);
            // The default parallelism is the number of cores, unless somebody has set it.
            SparkConf conf = spark.getConf();
            int cores = conf.contains("spark.default.parallelism")
                    ? count * conf.getInt("spark.executor.cores", 1)
                    : spark.defaultParallelism();
            return new Executors(spark.isLocal() ? 0 : count, cores);
        }
    }

    /** Chooses the initial number of replicas, so it must be called before the training state is loaded. */
    StateProtection(Replication replication, ExecutorLosses losses, Supplier<Executors> executors) {
        this.replication = replication;
        this.losses = losses;
        this.executors = executors;
        choose(Replication.ASSUMED_UPDATE_SECONDS);
    }

    public StateProtection(RunContext context, ExecutorLosses losses) {
        this(context.replication(), losses, () -> Executors.of(context.spark()));
    }

    /** Chooses the number of replicas for the next step. Returns a log line if that number has changed. */
    public Optional<String> beginStep() {
        if (steps > 0) {
            choose(recentSeconds / recentUpdates);
        }
        int copies = copies();
        if (announced == copies || copies == 0) {
            return Optional.empty();
        }
        announced = copies;
        String reason = copies < replication.replicas() ? "there is only one executor" : replication.reason();
        String loss = announced == 1
                ? "; a lost executor repeats up to about %d minutes".formatted(MAX_REPEATED.toMinutes())
                : "";
        return Optional.of("state replicas: %d (%s)%s".formatted(announced, reason, loss));
    }

    /** Records a finished step, whose time excludes its checkpoint. */
    public void endStep(double seconds, int updates) {
        losses.finishedStep();
        steps++;
        lastSeconds = seconds;
        unsavedSeconds += seconds;
        recentSeconds = DECAY * recentSeconds + seconds;
        recentUpdates = DECAY * recentUpdates + updates;
    }

    /** Returns whether to save the finished step even if the recipe does not ask for it. */
    public boolean needsCheckpoint() {
        // Saving 1, 2, 4, … steps after a rollback keeps at least half of the progress between two losses.
        return (losses.hasRolledBack() && Integer.bitCount(steps) == 1)
                || (copies() == 1 && unsavedSeconds + lastSeconds > MAX_REPEATED.toSeconds());
    }

    /** Records that a checkpoint was saved, whether for recovery or for any other reason. */
    public void saved() {
        unsavedSeconds = 0;
    }

    /** Returns the number of executors that hold each shard; 0 in local mode. */
    private int copies() {
        return Math.min(executors.get().count(), replication.replicas());
    }

    private void choose(double updateSeconds) {
        losses.risk()
                .ifPresentOrElse(
                        replication::requireTwo,
                        () -> replication.choose(updateSeconds, executors.get().cores()));
    }
}
