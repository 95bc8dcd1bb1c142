package org.waggle.driver.train.recovery;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.spark.ExceptionFailure;
import org.apache.spark.SparkConf;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerExecutorRemoved;
import org.apache.spark.scheduler.SparkListenerTaskEnd;
import org.waggle.common.failure.Symptoms;

/**
 * Tracks whether a run is likely to lose executors and their cached Spark blocks. The same instance is kept across
 * rollbacks to a checkpoint.
 */
public final class ExecutorLosses extends SparkListener {
    private static final Duration RECENT = Duration.ofHours(1);

    /** Matches the reasons for a planned executor removal, which Spark reports only as text. */
    private static final Pattern PLANNED = Pattern.compile("(?i)killed by driver|decommission");

    private final boolean evictsState;
    private final InstantSource clock;
    private final Set<String> removed = new HashSet<>();
    private Instant lastLoss = Instant.MIN;
    private boolean hasRolledBack;
    private Optional<MemoryShortage> shortage = Optional.empty();

    public ExecutorLosses(SparkConf conf, InstantSource clock) {
        boolean migrates = conf.getBoolean("spark.decommission.enabled", false)
                && conf.getBoolean("spark.storage.decommission.enabled", false)
                && conf.getBoolean("spark.storage.decommission.rddBlocks.enabled", true);
        this.evictsState = conf.getBoolean("spark.dynamicAllocation.enabled", false)
                && conf.contains("spark.dynamicAllocation.cachedExecutorIdleTimeout")
                && !migrates;
        this.clock = clock;
    }

    @Override
    public synchronized void onExecutorRemoved(SparkListenerExecutorRemoved event) {
        // The cluster manager may report a planned removal a second time, as the exit of a process.
        if (removed.add(event.executorId()) && !PLANNED.matcher(event.reason()).find()) {
            lastLoss = clock.instant();
        }
        noteShortage(event.reason());
    }

    /** A standalone master may say only that it lost the connection to the executor. */
    @Override
    public synchronized void onTaskEnd(SparkListenerTaskEnd event) {
        if (event.reason() instanceof ExceptionFailure failure) {
            noteShortage(Symptoms.in(failure.toErrorString())
                    .lines()
                    .filter(line -> line.contains("OutOfMemoryError"))
                    .findFirst()
                    .orElse(""));
        }
    }

    private void noteShortage(String reason) {
        shortage = MemoryShortage.in(reason).or(() -> shortage);
    }

    /** Returns the latest lack of memory since the last finished step or rollback, if there was one. */
    synchronized Optional<MemoryShortage> shortage() {
        return shortage;
    }

    /** Forgets a shortage that the run has survived, which would not explain a later loss. */
    synchronized void finishedStep() {
        shortage = Optional.empty();
    }

    /** Records that state was lost, even if its executor's removal was planned. */
    synchronized void rolledBack() {
        lastLoss = clock.instant();
        hasRolledBack = true;
        shortage = Optional.empty();
    }

    synchronized boolean hasRolledBack() {
        return hasRolledBack;
    }

    /** Returns why the run is likely to lose executors; empty if it is not. */
    synchronized Optional<String> risk() {
        if (evictsState) {
            return Optional.of("dynamic allocation may remove executors without migrating their blocks");
        }
        return lastLoss.isAfter(clock.instant().minus(RECENT))
                ? Optional.of("an executor was lost in the last hour")
                : Optional.empty();
    }
}
