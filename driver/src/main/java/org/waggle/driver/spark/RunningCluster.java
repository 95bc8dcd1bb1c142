package org.waggle.driver.spark;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.apache.spark.SparkConf;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaFutureAction;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.resource.ResourceProfile;
import org.apache.spark.status.api.v1.ExecutorSummary;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.resolve.ResolutionContext.Cluster;
import org.waggle.common.warning.Log;
import org.waggle.driver.spark.ExecutorWait.Census;

/**
 * Counts a session's executors, and waits for them. Spark itself waits for 30 s at most, which is less than a machine
 * takes to start, and then lets a job without executors wait for ever.
 *
 * @param log receives a line every minute of a wait
 * @param checkStop throws if the wait should be abandoned
 */
public record RunningCluster(JavaSparkContext spark, Log log, Runnable checkStop) {
    /** A standalone master launches all executors at once, so they register within seconds of each other. */
    private static final Duration SETTLING = Duration.ofSeconds(10);

    private static final Duration PAUSE = Duration.ofMillis(100);

    /** Creates an instance whose waits cannot be stopped. */
    public RunningCluster(JavaSparkContext spark, Log log) {
        this(spark, log, () -> {});
    }

    /**
     * Returns the cluster that a run should plan for: as configured, or else as registered. Executors of different
     * sizes count as the smallest. The errors are those of {@link #await}.
     */
    public Cluster size() {
        SparkConf conf = spark.getConf();
        Cluster configured = ConfiguredCluster.of(conf);
        if (!ConfiguredCluster.isAssumed(conf)) {
            return configured;
        }
        if (ConfiguredCluster.isDynamic(conf)) {
            // The executors of the moment say nothing about those that Spark would add.
            Census first = await(1, present -> true, SETTLING, "an executor");
            int executors = ConfiguredCluster.statesExecutors(conf) ? 0 : first.count();
            return ConfiguredCluster.sized(
                    conf, Math.max(executors, configured.executors()), Collections.min(first.cores()));
        }
        int maxCores = conf.getInt(ConfiguredCluster.MAX_CORES, Integer.MAX_VALUE);
        Census all = await(1, present -> present.totalCores() >= maxCores, SETTLING, "the cluster's executors");
        return ConfiguredCluster.sized(conf, all.count(), Collections.min(all.cores()));
    }

    /** Waits until the session has an executor. The errors are those of {@link #await}. */
    public void awaitAny() {
        await(1, "an executor");
    }

    /**
     * Waits until the session has so many executors, or {@code spark.waggle.executorTimeout} has passed.
     *
     * @param goal completes "waiting for"
     * @return the number of executors, at least 1
     * @throws RunException of kind {@link FailureKind#RESOURCE} if there is none by then, and the timeout was set
     */
    public int await(int executors, String goal) {
        return spark.isLocal()
                ? 1
                : await(executors, present -> present.count() >= executors, timeout(), goal)
                        .count();
    }

    private Census await(int executors, Predicate<Census> enough, Duration patience, String goal) {
        Census before = census(Instant.MIN);
        boolean mustAsk = ConfiguredCluster.isDynamic(spark.getConf()) && before.count() < executors;
        // Executors that are asked for only now deserve the whole patience, however long ago the last one came.
        Instant since = mustAsk ? Instant.now() : Instant.ofEpochMilli(spark.startTime());
        ExecutorWait wait = new ExecutorWait(
                () -> census(since),
                InstantSource.system(),
                this::pause,
                log,
                timeout(),
                spark.getConf().contains(ExecutorWait.TIMEOUT));
        if (!mustAsk) {
            return wait.until(enough, patience, goal);
        }
        JavaFutureAction<Void> demand = occupy(executors, before);
        try {
            return wait.until(enough, patience, goal);
        } finally {
            demand.cancel(true);
        }
    }

    /** Starts a job that fills so many executors. Dynamic allocation starts and keeps executors only for tasks. */
    private JavaFutureAction<Void> occupy(int executors, Census present) {
        SparkConf conf = spark.getConf();
        int cores = present.cores().stream().reduce(ConfiguredCluster.of(conf).cores(), Math::max);
        int tasks = executors * ConfiguredCluster.taskSlots(conf, cores);
        return spark.parallelize(Collections.nCopies(tasks, 0), tasks).foreachAsync(any -> {
            while (!TaskContext.get().isInterrupted()) {
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        });
    }

    /** Lists the executors that can run lanes, which those of the scoring profile cannot. */
    private Census census(Instant since) {
        List<ExecutorSummary> known = SparkTypes.list(spark.sc().statusStore().executorList(false)).stream()
                .filter(executor -> !executor.id().equals("driver") && executor.totalCores() > 0)
                .filter(executor -> executor.resourceProfileId() == ResourceProfile.DEFAULT_RESOURCE_PROFILE_ID())
                .toList();
        return new Census(
                known.stream()
                        // An executor can store nothing until its block manager has registered too.
                        .filter(executor -> executor.isActive() && executor.maxMemory() > 0)
                        .map(ExecutorSummary::totalCores)
                        .toList(),
                known.stream()
                        .map(RunningCluster::changed)
                        .filter(since::isBefore)
                        .max(Comparator.naturalOrder())
                        .orElse(since));
    }

    private static Instant changed(ExecutorSummary executor) {
        return (executor.removeTime().isDefined() ? executor.removeTime().get() : executor.addTime()).toInstant();
    }

    private void pause() {
        checkStop.run();
        if (spark.sc().isStopped()) {
            throw new RunException(
                    FailureKind.RESOURCE,
                    "Cannot continue: Spark stopped before its executors registered (see the cluster manager's log)");
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new RunException(FailureKind.STOPPED, "Stopped while waiting for the executors");
        }
        LockSupport.parkNanos(PAUSE.toNanos());
    }

    private Duration timeout() {
        SparkConf conf = spark.getConf();
        try {
            return Duration.ofSeconds(conf.getTimeAsSeconds(ExecutorWait.TIMEOUT, "30min"));
        } catch (NumberFormatException e) {
            throw RunException.input(
                    "Invalid %s: %s (must be a time such as 90s, 30min or 12h)",
                    ExecutorWait.TIMEOUT, conf.get(ExecutorWait.TIMEOUT));
        }
    }
}
