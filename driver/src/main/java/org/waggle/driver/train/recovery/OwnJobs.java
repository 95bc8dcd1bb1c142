package org.waggle.driver.train.recovery;

import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import org.apache.spark.ExceptionFailure;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerExecutorRemoved;
import org.apache.spark.scheduler.SparkListenerStageSubmitted;
import org.apache.spark.scheduler.SparkListenerTaskEnd;
import org.apache.spark.scheduler.SparkListenerTaskStart;
import org.waggle.driver.spark.OnlyProcess;
import org.waggle.driver.spark.SparkTypes;
import org.waggle.driver.spark.Transfers;

/**
 * Tells a run's jobs, tasks and cached RDDs from the rest of the session's, such as a streaming query's. A job is the
 * run's if the opening thread, or a thread that it starts, submits it.
 */
final class OwnJobs extends SparkListener implements AutoCloseable {
    private final JavaSparkContext spark;
    private final String tag = "waggle-" + UUID.randomUUID();
    private final BitSet stages = new BitSet();
    private final Map<Long, String> executorsByTask = new HashMap<>();
    private final Set<Integer> foreignRdds;
    private final boolean hasLoneExecutor;

    private OwnJobs(JavaSparkContext spark) {
        this.spark = spark;
        this.foreignRdds = new HashSet<>(spark.getPersistentRDDs().keySet());
        this.hasLoneExecutor = OnlyProcess.isExecutor(spark.getConf());
    }

    static OwnJobs open(JavaSparkContext spark) {
        OwnJobs jobs = new OwnJobs(spark);
        spark.sc().addSparkListener(jobs);
        spark.addJobTag(jobs.tag);
        return jobs;
    }

    /** Cancels the run's jobs and releases its RDDs. Its tasks may go on for a while. */
    void cancel() {
        spark.cancelJobsWithTag(tag);
        spark.getPersistentRDDs().values().stream()
                .filter(rdd -> !isForeign(rdd.id()))
                .forEach(rdd -> Transfers.unpersist(rdd, false));
    }

    private synchronized boolean isForeign(int rdd) {
        return foreignRdds.contains(rdd);
    }

    synchronized boolean hasRunningTasks() {
        return !executorsByTask.isEmpty();
    }

    @Override
    public synchronized void onStageSubmitted(SparkListenerStageSubmitted event) {
        Properties properties = event.properties();
        if (properties != null && properties.getProperty("spark.job.tags", "").contains(tag)) {
            stages.set(event.stageInfo().stageId());
        } else {
            SparkTypes.list(event.stageInfo().rddInfos()).stream()
                    .filter(rdd -> rdd.storageLevel().isValid())
                    .forEach(rdd -> foreignRdds.add(rdd.id()));
        }
    }

    @Override
    public synchronized void onTaskStart(SparkListenerTaskStart event) {
        if (stages.get(event.stageId())) {
            executorsByTask.put(event.taskInfo().taskId(), event.taskInfo().executorId());
        }
    }

    @Override
    public void onTaskEnd(SparkListenerTaskEnd event) {
        if (endsOwnTask(event) && hasLoneExecutor && event.reason() instanceof ExceptionFailure failure) {
            // No retry can find the block. Under spark.excludeOnFailure, each would also cost a healthy executor.
            LostState.missingBlock(failure.className() + ": " + failure.description())
                    .ifPresent(sign -> spark.sc().cancelStage(event.stageId(), sign));
        }
    }

    private synchronized boolean endsOwnTask(SparkListenerTaskEnd event) {
        return executorsByTask.remove(event.taskInfo().taskId()) != null;
    }

    @Override
    public synchronized void onExecutorRemoved(SparkListenerExecutorRemoved event) {
        executorsByTask.values().removeIf(event.executorId()::equals);
    }

    @Override
    public void close() {
        spark.removeJobTag(tag);
        spark.sc().removeSparkListener(this);
    }
}
