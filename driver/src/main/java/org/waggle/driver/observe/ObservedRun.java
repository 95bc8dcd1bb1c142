package org.waggle.driver.observe;

import org.apache.spark.api.plugin.DriverPlugin;
import org.apache.spark.api.plugin.ExecutorPlugin;
import org.apache.spark.api.plugin.SparkPlugin;

/**
 * A monitoring plugin, enabled by listing this class in {@code spark.plugins}. It exposes a run's latest metrics as
 * Spark gauges, and adds {@code waggle.run}, {@code waggle.step}, {@code waggle.stage} and {@code waggle.lane} to the
 * SLF4J MDC of tasks.
 */
public final class ObservedRun implements SparkPlugin {
    @Override
    public DriverPlugin driverPlugin() {
        return new MetricGauges();
    }

    @Override
    public ExecutorPlugin executorPlugin() {
        return new TaskLogContext();
    }
}
