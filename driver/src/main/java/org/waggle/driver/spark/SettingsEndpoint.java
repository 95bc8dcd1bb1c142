package org.waggle.driver.spark;

import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.spark.SparkEnv;

/**
 * Serves the session's Hadoop settings over Spark's RPC, for executor code that no task hands them to, such as a reward
 * model. Job properties would also reach it, but Spark writes them, and so the credentials, to its event log.
 */
final class SettingsEndpoint implements UnaryOperator<Object> {
    private static final DriverEndpoint<SettingsEndpoint> ENDPOINT =
            new DriverEndpoint<>("waggle-hadoop-settings", 1, SettingsEndpoint::new);

    private volatile Map<String, String> settings = Map.of();

    private SettingsEndpoint() {}

    /** Replaces the settings that executors get. */
    static void publish(SparkEnv driver, Map<String, String> settings) {
        ENDPOINT.service(driver).settings = settings;
    }

    /** Returns the settings that the driver published last; none before the first. */
    static Map<?, ?> fetch(SparkEnv executor) {
        return (Map<?, ?>) ENDPOINT.ask(executor, "settings").orElse(Map.of());
    }

    @Override
    public Object apply(Object request) {
        return settings;
    }
}
