package org.waggle.driver.spark;

import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.spark.SparkContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import scala.Tuple2;

/**
 * Hadoop's settings as {@code spark.read} sees them: the context's, overridden by the session's. A notebook often sets
 * a store's endpoint and credentials with {@code spark.conf.set}. The results may be shared, so do not modify them.
 */
public final class HadoopSettings {
    private HadoopSettings() {}

    /** Returns a session's settings. Spark's own keys are left out, because tasks carry the result in every step. */
    public static Configuration of(SparkSession session) {
        Configuration shared = session.sparkContext().hadoopConfiguration();
        List<Tuple2<String, String>> overrides = SparkTypes.list(session.conf().getAll()).stream()
                .filter(setting -> !setting._1().startsWith("spark."))
                .toList();
        if (overrides.isEmpty()) {
            return shared;
        }
        Configuration merged = new Configuration(shared);
        overrides.forEach(setting -> merged.set(setting._1(), setting._2()));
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
