package org.waggle.driver.spark;

import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.spark.SparkEnv;

/**
 * Serves each session's Hadoop settings over Spark's RPC, for executor code that no task hands them to, such as a
 * reward model. Job properties would also reach it, but Spark writes them, and so the credentials, to its event log.
 */
final class SettingsEndpoint implements UnaryOperator<Object> {
    private static final DriverEndpoint<SettingsEndpoint> ENDPOINT =
            new DriverEndpoint<>("waggle-hadoop-settings", 1, SettingsEndpoint::new);

    private SettingsEndpoint() {}

    /** Lets executors ask for settings. */
    static void offer(SparkEnv driver) {
        ENDPOINT.service(driver);
    }

    /** Returns the settings of a session, or of the default session for work that has no tag. */
    static Map<?, ?> fetch(SparkEnv executor, Optional<SessionTag> session) {
        return (Map<?, ?>)
                ENDPOINT.ask(executor, session.map(SessionTag::id).orElse("")).orElse(Map.of());
    }

    @Override
    public Object apply(Object request) {
        String id = (String) request;
        return (id.isEmpty() ? SparkSessions.byDefault() : new SessionTag(id).session())
                .map(HadoopSettings::overrides)
                .orElse(Map.of());
    }
}
