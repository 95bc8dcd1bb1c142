package org.waggle.driver.spark;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.hadoop.conf.Configuration;
import org.apache.spark.SparkContext;
import org.apache.spark.SparkEnv;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.deploy.SparkHadoopUtil;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.storage.Storage;
import scala.Tuple2;

/**
 * Hadoop's settings as {@code spark.read} sees them: the context's, overridden by the session's. A notebook often sets
 * a store's endpoint and credentials with {@code spark.conf.set}. The results may be shared, so do not modify them.
 */
public final class HadoopSettings {
    /** A task may open thousands of images, so it asks the driver once. The next task sees renewed credentials. */
    private static final Map<TaskContext, Map<Optional<SessionTag>, Configuration>> FETCHED =
            Collections.synchronizedMap(new WeakHashMap<>());

    private HadoopSettings() {}

    /** Returns a session's settings. */
    public static Configuration of(SparkSession session) {
        Configuration ofContext = session.sparkContext().hadoopConfiguration();
        Map<String, String> overrides = overrides(session);
        if (overrides.isEmpty()) {
            return ofContext;
        }
        Configuration merged = new Configuration(ofContext);
        overrides.forEach(merged::set);
        return merged;
    }

    /** Leaves out Spark's own keys, because tasks carry the settings in every step. */
    static Map<String, String> overrides(SparkSession session) {
        return SparkTypes.list(session.conf().getAll()).stream()
                .filter(setting -> !setting._1().startsWith("spark."))
                .collect(Collectors.toMap(Tuple2::_1, Tuple2::_2));
    }

    /**
     * Returns the settings of the session that the calling task or thread {@link SessionAccess works for}, in any
     * process.
     */
    public static Configuration of(SparkEnv env) {
        Optional<SessionTag> tag = SessionTag.ofCaller();
        return tag.flatMap(SessionTag::session)
                .map(HadoopSettings::of)
                .orElseGet(() -> ofTask().computeIfAbsent(tag, any -> fetched(env, tag)));
    }

    private static Map<Optional<SessionTag>, Configuration> ofTask() {
        TaskContext task = SessionTag.taskOfCaller();
        return task == null ? new HashMap<>() : FETCHED.computeIfAbsent(task, any -> new ConcurrentHashMap<>());
    }

    private static Configuration fetched(SparkEnv env, Optional<SessionTag> tag) {
        Configuration merged = SparkHadoopUtil.get().newConfiguration(env.conf());
        SettingsEndpoint.fetch(env, tag).forEach((key, value) -> merged.set((String) key, (String) value));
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

    /** Returns storage with the settings of {@link #of(SparkSession)}. */
    public static Storage storage(SparkSession session) {
        return new Storage(of(session));
    }

    /** Returns storage with the settings of {@link #of(SparkContext)}. */
    public static Storage storage(SparkContext context) {
        return new Storage(of(context));
    }

    /** Returns storage with the settings of {@link #of(JavaSparkContext)}. */
    public static Storage storage(JavaSparkContext context) {
        return new Storage(of(context));
    }
}
