package org.waggle.driver.spark;

import java.util.Map;
import java.util.stream.Collectors;
import org.apache.hadoop.conf.Configuration;
import org.apache.spark.SparkContext;
import org.apache.spark.SparkEnv;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.deploy.SparkHadoopUtil;
import org.apache.spark.sql.SparkSession;
import scala.Tuple2;

/**
 * Hadoop's settings as {@code spark.read} sees them: the context's, overridden by the session's. A notebook often sets
 * a store's endpoint and credentials with {@code spark.conf.set}. The results may be shared, so do not modify them.
 */
public final class HadoopSettings {
    private HadoopSettings() {}

    /**
     * Returns a session's settings, and offers them to {@link #of(SparkEnv) executors}. Spark's own keys are left out,
     * because tasks carry the result in every step.
     */
    public static Configuration of(SparkSession session) {
        SparkContext context = session.sparkContext();
        Map<String, String> overrides = SparkTypes.list(session.conf().getAll()).stream()
                .filter(setting -> !setting._1().startsWith("spark."))
                .collect(Collectors.toMap(Tuple2::_1, Tuple2::_2));
        if (!context.isStopped()) {
            SettingsEndpoint.publish(context.env(), overrides);
            // Every job in a session that Waggle did not start passes through here first.
            SparkPythons.offer(context.env());
        }
        if (overrides.isEmpty()) {
            return context.hadoopConfiguration();
        }
        Configuration merged = new Configuration(context.hadoopConfiguration());
        overrides.forEach(merged::set);
        return merged;
    }

    /** Returns the settings for a process without a session: Spark's, overridden by those that the driver last used. */
    public static Configuration of(SparkEnv env) {
        Configuration merged = SparkHadoopUtil.get().newConfiguration(env.conf());
        SettingsEndpoint.fetch(env).forEach((key, value) -> merged.set((String) key, (String) value));
        return merged;
    }

    /** Returns the settings of the running session, or the context's if there is none. */
    public static Configuration of(SparkContext context) {
        return SparkSessions.running().map(HadoopSettings::of).orElseGet(context::hadoopConfiguration);
    }

    /** As {@link #of(SparkContext)}. */
    public static Configuration of(JavaSparkContext context) {
        return of(context.sc());
    }
}
