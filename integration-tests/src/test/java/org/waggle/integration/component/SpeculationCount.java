package org.waggle.integration.component;

import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerTaskStart;

/** Counts the speculative tasks of a driver in this JVM. */
public final class SpeculationCount extends SparkListener {
    /** Application settings under which speculation is on, but finds no task slow enough. */
    public static final Map<String, String> IDLE = Map.of(
            "spark.speculation", "true",
            "spark.speculation.interval", "5ms",
            "spark.speculation.minTaskRuntime", "1ms",
            "spark.speculation.efficiency.enabled", "false",
            "spark.speculation.quantile", "1");

    /** Settings on top of {@link #IDLE} that run every task twice, as soon as one of its stage has ended. */
    public static final Map<String, String> EAGER = Map.of(
            "spark.speculation.quantile", "0.01",
            "spark.speculation.multiplier", "0.01",
            "spark.speculation.task.duration.threshold", "5ms");

    private final AtomicInteger tasks = new AtomicInteger();

    /** Returns the number of speculative tasks so far. */
    public int tasks() {
        return tasks.get();
    }

    @Override
    public void onTaskStart(SparkListenerTaskStart event) {
        if (event.taskInfo().speculative()) {
            tasks.incrementAndGet();
        }
    }
}
