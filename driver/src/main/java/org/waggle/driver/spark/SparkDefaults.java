package org.waggle.driver.spark;

import java.util.Map;
import org.apache.spark.SparkConf;
import org.apache.spark.serializer.KryoSerializer;
import org.waggle.driver.spark.access.PrivateApplication;

/** The Spark settings that Waggle uses unless the user or the cluster sets them. */
public final class SparkDefaults {
    static final String PLAN_FIELDS = "spark.sql.debug.maxToStringFields";

    /** Settings that do not slow down other work in the session. */
    private static final Map<String, String> SHARED = Map.ofEntries(
            // Huge pages for libtorch's memory cut page faults to a tenth.
            Map.entry("spark.executorEnv.GLIBC_TUNABLES", "glibc.malloc.hugetlb=1"),
            // On preemptible machines, a task can lose its executor more often than Spark's default allows.
            Map.entry("spark.task.maxFailures", "8"),
            // By default, failures count over the whole run, so a few a day would end a long run.
            Map.entry("spark.executor.failuresValidityInterval", "1h"),
            Map.entry("spark.executor.maxNumFailures", "100"),
            // By default, an executor that found no peers would keep blocks unreplicated for a minute.
            Map.entry("spark.storage.cachedPeersTtl", "1000"),
            Map.entry("spark.ui.showConsoleProgress", "false"),
            // Spark exits if the UI's port and this many after it are in use. The default is 16.
            Map.entry("spark.port.maxRetries", "100"),
            // As in Storage: Hadoop's cache may hand a run the file system that Spark has opened.
            Map.entry("spark.hadoop.dfs.client.block.write.replace-datanode-on-failure.best-effort", "true"));

    /** Settings for a session that only trains. */
    private static final Map<String, String> DEDICATED = Map.ofEntries(
            Map.entry("spark.serializer", KryoSerializer.class.getName()),
            // Wait for the executor that holds a shard about as long as moving the shard would take, and not at all
            // for other locality levels.
            Map.entry("spark.locality.wait", "0s"),
            Map.entry("spark.locality.wait.process", "1s"),
            Map.entry("spark.shuffle.reduceLocality.enabled", "false"),
            // Gradients and Arrow buffers are floats, which lz4 doesn't shrink.
            Map.entry("spark.shuffle.compress", "false"),
            Map.entry("spark.shuffle.spill.compress", "false"),
            // Only diagnostic, and costs a pass over every gradient. Arrow batches have their own checksum.
            Map.entry("spark.shuffle.checksum.enabled", "false"),
            // Huge pages for the heap too. And once the state fills 45% of it, G1 would by default mark it again for
            // each buffer of a replica. Spark's JVMs ignore options they lack.
            Map.entry(
                    "spark.executor.defaultJavaOptions",
                    "-XX:+UseTransparentHugePages -XX:-G1UseAdaptiveIHOP -XX:InitiatingHeapOccupancyPercent=85"),
            // With epoll, Spark 4.1's default, a file is copied to the socket in small pieces instead of by sendfile.
            Map.entry("spark.shuffle.io.mode", "NIO"),
            // Fetch larger blocks to disk, because fetching to memory puts three copies on the heap.
            Map.entry("spark.network.maxRemoteBlockSizeFetchToMem", "64m"),
            // Each write to a socket first copies this much of a block off the heap, however little the socket accepts.
            Map.entry("spark.buffer.write.chunkSize", "256k"),
            Map.entry("spark.speculation", "false"),
            Map.entry("spark.scheduler.minRegisteredResourcesRatio", "1.0"),
            Map.entry("spark.ui.enabled", "true"),
            // A run has many steps of a few jobs each, so the UI's history would keep growing on the heap.
            Map.entry("spark.ui.retainedJobs", "200"),
            Map.entry("spark.ui.retainedStages", "400"),
            Map.entry("spark.ui.retainedTasks", "2000"),
            // Always list a table's folders on the driver. Executors would return types specific to each
            // file system, which are not registered with Kryo.
            Map.entry("spark.sql.sources.parallelPartitionDiscovery.threshold", Integer.toString(Integer.MAX_VALUE)),
            // With a lower limit, Spark warns that it truncates the plan of a wide table.
            Map.entry(PLAN_FIELDS, "1000"),
            // The history server can drop old event log files, but not parts of a file.
            Map.entry("spark.eventLog.rolling.maxFileSize", "32m"));

    private SparkDefaults() {}

    /**
     * Returns the configuration of a new context that also runs the user's own jobs, as {@code waggle.session()}
     * starts.
     *
     * @param settings the user's settings, which override those that spark-submit has set; both override the defaults
     */
    public static SparkConf forSharedSession(Map<String, String> settings) {
        SparkConf conf = new SparkConf().setIfMissing("spark.master", "local[*]");
        settings.forEach(conf::set);
        SHARED.forEach(conf::setIfMissing);
        forExecutors(conf).forEach(conf::setIfMissing);
        SecretSettings.settings(conf).forEach(conf::set);
        return PrivateApplication.prepare(conf);
    }

    static void addForTraining(SparkConf conf) {
        SHARED.forEach(conf::setIfMissing);
        DEDICATED.forEach(conf::setIfMissing);
    }

    /** Returns the defaults that depend on the master and on the executors' GPUs. */
    static Map<String, String> forExecutors(SparkConf conf) {
        if (SparkSessions.isOneProcess(conf)) {
            return Map.of(
                    // Otherwise a task that runs out of memory would kill the process, and the error be lost.
                    "spark.executor.killOnFatalError.depth", "0",
                    // After Ctrl-Z or a laptop's sleep, Spark would expire the only executor and later exit the JVM.
                    "spark.storage.blockManagerHeartbeatTimeoutMs", "365d");
        }
        // Without this, tasks are assigned no GPU. A fraction lets several lanes share one.
        return TaskGpus.each(conf) > 0 ? Map.of(TaskGpus.TASK_AMOUNT, "1") : Map.of();
    }
}
