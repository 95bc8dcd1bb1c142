package org.waggle.driver.dataset.scan;

import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import org.apache.spark.SparkContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerExecutorMetricsUpdate;
import org.apache.spark.scheduler.SparkListenerStageCompleted;
import org.apache.spark.scheduler.SparkListenerStageSubmitted;
import org.apache.spark.scheduler.SparkListenerTaskEnd;
import org.apache.spark.util.LongAccumulator;
import org.slf4j.LoggerFactory;
import org.waggle.common.warning.Log;

/**
 * Logs the progress of batch inference, if it takes long. That runs in the user's own actions, so its stages are
 * recognized by their counter.
 */
public final class InferenceProgress extends SparkListener {
    private static final String DONE = "transformed";
    private static final Set<SparkContext> WATCHED = Collections.newSetFromMap(new WeakHashMap<>());

    private final Log log;
    private final InstantSource clock;
    private final Map<Integer, ScanProgress> stages = new HashMap<>();

    InferenceProgress(Log log, InstantSource clock) {
        this.log = log;
        this.clock = clock;
    }

    /** Returns a counter of finished rows. A task must add 0 when it starts, since heartbeats omit unused counters. */
    public static synchronized LongAccumulator counter(JavaSparkContext spark) {
        if (WATCHED.add(spark.sc())) {
            Log log = LoggerFactory.getLogger(InferenceProgress.class)::info;
            spark.sc().addSparkListener(new InferenceProgress(log, InstantSource.system()));
        }
        return ScanProgress.counter(spark, DONE);
    }

    @Override
    public void onStageSubmitted(SparkListenerStageSubmitted event) {
        ScanProgress progress = new ScanProgress("transform", DONE::equals, log, clock);
        progress.follow(event.stageInfo());
        stages.put(event.stageInfo().stageId(), progress);
    }

    @Override
    public void onStageCompleted(SparkListenerStageCompleted event) {
        stages.remove(event.stageInfo().stageId());
    }

    @Override
    public void onExecutorMetricsUpdate(SparkListenerExecutorMetricsUpdate event) {
        stages.values().forEach(stage -> stage.onExecutorMetricsUpdate(event));
    }

    @Override
    public void onTaskEnd(SparkListenerTaskEnd event) {
        Optional.ofNullable(stages.get(event.stageId())).ifPresent(stage -> stage.onTaskEnd(event));
    }
}
