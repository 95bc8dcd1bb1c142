package org.waggle.driver.spark.access;

import java.util.Map;
import java.util.WeakHashMap;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.spark.sql.RuntimeConfig;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.storage.Umask;
import org.waggle.common.storage.UmaskSettings;

/**
 * Makes Spark's own writers, as in {@code predictions.write}, keep local files from those whom the user's umask shuts
 * out. They would make them readable for everybody.
 */
public final class SessionWriters {
    /** The settings that each session was last given. */
    private static final Map<SparkSession, Map<String, String>> GIVEN = new WeakHashMap<>();

    private SessionWriters() {}

    /**
     * Brings a session's settings up to date with the umask. An application that Waggle has not started may write for
     * other readers, so it is left as it is. So is a session whose user has set Hadoop's umask.
     *
     * @param client what a server's client withholds besides
     */
    public static synchronized void follow(SparkSession spark, Umask client) {
        if (!spark.sparkContext().conf().contains(PrivateApplication.MARK)) {
            return;
        }
        Map<String, String> wanted = UmaskSettings.of(spark.sparkContext().hadoopConfiguration())
                .and(client)
                .forWriters();
        Map<String, String> given = GIVEN.getOrDefault(spark, Map.of());
        RuntimeConfig conf = spark.conf();
        String set = conf.get(FsPermission.UMASK_LABEL, "");
        if (!set.isEmpty() && !set.equals(given.get(FsPermission.UMASK_LABEL))) {
            given.keySet().stream()
                    .filter(key -> !key.equals(FsPermission.UMASK_LABEL))
                    .forEach(conf::unset);
            GIVEN.remove(spark);
        } else {
            given.keySet().stream().filter(key -> !wanted.containsKey(key)).forEach(conf::unset);
            wanted.forEach(conf::set);
            GIVEN.put(spark, wanted);
        }
    }
}
