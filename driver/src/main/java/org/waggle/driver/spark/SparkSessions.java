package org.waggle.driver.spark;

import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.serializer.KryoSerializer;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import scala.Tuple2;

/** Starts Spark with Waggle's defaults. Settings from {@code --conf} or spark-submit override them. */
public final class SparkSessions {
    private static final String PLAN_FIELDS = "spark.sql.debug.maxToStringFields";
    private static final Map<String, String> DEFAULTS = Map.ofEntries(
            Map.entry("spark.serializer", KryoSerializer.class.getName()),
            // Wait briefly for the executor that holds a shard, and not at all for other locality levels.
            Map.entry("spark.locality.wait", "0s"),
            Map.entry("spark.locality.wait.process", "100ms"),
            Map.entry("spark.shuffle.reduceLocality.enabled", "false"),
            // Gradients and Arrow buffers are floats, which lz4 doesn't shrink.
            Map.entry("spark.shuffle.compress", "false"),
            Map.entry("spark.shuffle.spill.compress", "false"),
            // Only diagnostic, and costs a pass over every gradient. Arrow batches have their own checksum.
            Map.entry("spark.shuffle.checksum.enabled", "false"),
            // Huge pages for libtorch's memory cut page faults to a tenth.
            Map.entry("spark.executorEnv.GLIBC_TUNABLES", "glibc.malloc.hugetlb=1"),
            // The same for the heap, where each update allocates a new state. Spark's JVMs ignore options they lack.
            Map.entry("spark.executor.defaultJavaOptions", "-XX:+UseTransparentHugePages"),
            // How long a fetch from a dead executor waits before it retries or tries another executor.
            Map.entry("spark.shuffle.io.retryWait", "1s"),
            Map.entry("spark.shuffle.io.maxRetries", "15"),
            // Fetch larger blocks to disk, because fetching to memory puts three copies on the heap.
            Map.entry("spark.network.maxRemoteBlockSizeFetchToMem", "64m"),
            // Each write to a socket first copies this much of a block off the heap, however little the socket accepts.
            Map.entry("spark.buffer.write.chunkSize", "256k"),
            Map.entry("spark.speculation", "false"),
            // On preemptible machines, a task can lose its executor more often than Spark's default allows.
            Map.entry("spark.task.maxFailures", "8"),
            // By default, failures count over the whole run, so a few a day would end a long run.
            Map.entry("spark.executor.failuresValidityInterval", "1h"),
            Map.entry("spark.executor.maxNumFailures", "100"),
            // By default, an executor that found no peers would keep blocks unreplicated for a minute.
            Map.entry("spark.storage.cachedPeersTtl", "1000"),
            Map.entry("spark.scheduler.minRegisteredResourcesRatio", "1.0"),
            Map.entry("spark.ui.showConsoleProgress", "false"),
            Map.entry("spark.ui.enabled", "true"),
            // Spark exits if the UI's port and this many after it are in use. The default is 16.
            Map.entry("spark.port.maxRetries", "100"),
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
            Map.entry("spark.eventLog.rolling.maxFileSize", "32m"),
            // As in Storage: Hadoop's cache may hand a run the file system that Spark has opened.
            Map.entry("spark.hadoop.dfs.client.block.write.replace-datanode-on-failure.best-effort", "true"));

    private static final Pattern RESOURCE_REQUEST = Pattern.compile("spark\\.(\\w+\\.resource\\..*|task\\.cpus)");
    private static final String UI_PORT = "spark.ui.port";
    private static final int FIRST_PORT = 1024;
    private static final int LAST_PORT = 65535;

    private SparkSessions() {}

    /**
     * Opens a context for training. A JVM can have only one, so if the calling application has a session with the
     * requested master and settings, this returns its context, and closing the result leaves it running.
     *
     * @param master Spark master; empty takes spark-submit's, or {@code local[*]}
     * @param settings Spark settings that override all others
     * @throws RunException if Spark doesn't start
     */
    public static JavaSparkContext open(String name, String master, Map<String, String> settings) {
        SparkConf conf = conf(name, master, settings);
        Optional<SparkContext> shared = running()
                .map(SparkSession::sparkContext)
                .filter(context ->
                        context.master().equals(conf.get("spark.master")) && hasAll(context.getConf(), settings));
        if (shared.isPresent()) {
            return new BorrowedContext(shared.get());
        }
        DEFAULTS.forEach(conf::setIfMissing);
        KryoTypes.addTo(conf);
        return started(conf, () -> {
            JavaSparkContext context = new JavaSparkContext(conf);
            requireAnswer(context.sc());
            return context;
        });
    }

    private static boolean hasAll(SparkConf conf, Map<String, String> settings) {
        return settings.entrySet().stream()
                .allMatch(setting -> setting.getValue().equals(conf.get(setting.getKey(), null)));
    }

    private static final class BorrowedContext extends JavaSparkContext {
        BorrowedContext(SparkContext context) {
            super(context);
        }

        @Override
        public void close() {
            // The application that started the context stops it.
        }
    }

    private static <T> T started(SparkConf conf, Supplier<T> start) {
        try {
            requirePort(conf);
            return start.get();
        } catch (Exception e) {
            // Includes checked exceptions, which Scala does not declare.
            throw new RunException(
                    FailureKind.INPUT,
                    "Cannot start Spark on %s: %s (see --master and --conf)"
                            .formatted(conf.get("spark.master"), OneLine.of(reason(e))),
                    e);
        }
    }

    /**
     * Fails if a standalone master did not respond. Spark gives up on it after a minute, continues without an
     * application ID from the master, and stops only later.
     */
    private static void requireAnswer(SparkContext context) {
        if (context.master().startsWith("spark://") && context.applicationId().startsWith("spark-application-")) {
            context.stop();
            throw new IllegalStateException("the master is not responding");
        }
    }

    private static String reason(Exception failure) {
        return failure instanceof ReflectiveOperationException || failure.getMessage() == null
                ? failure.toString()
                : failure.getMessage();
    }

    /** Validates the UI port, because an invalid one makes Spark exit the process instead of throwing. */
    private static void requirePort(SparkConf conf) {
        int port = conf.getInt(UI_PORT, 0);
        Check.that(
                port == 0 || (port >= FIRST_PORT && port <= LAST_PORT),
                UI_PORT,
                port,
                "must be from %d to %d, or 0 for any".formatted(FIRST_PORT, LAST_PORT));
    }

    /**
     * Opens a session for SQL, with Spark's own defaults.
     *
     * @throws RunException if Spark doesn't start
     */
    public static SparkSession sql(String name, String master, Map<String, String> settings) {
        SparkConf conf = conf(name, master, settings);
        conf.setIfMissing("spark.ui.enabled", "false");
        conf.setIfMissing(PLAN_FIELDS, "1000");
        KryoTypes.addTo(conf);
        return started(conf, () -> {
            SparkSession session = SparkSession.builder().config(conf).getOrCreate();
            requireAnswer(session.sparkContext());
            return session;
        });
    }

    /** Returns the session already running in this process, if any. */
    public static Optional<SparkSession> running() {
        scala.Option<SparkSession> active = SparkSession.getActiveSession();
        scala.Option<SparkSession> any = active.isDefined() ? active : SparkSession.getDefaultSession();
        return any.isDefined() && !any.get().sparkContext().isStopped() ? Optional.of(any.get()) : Optional.empty();
    }

    /**
     * Opens a small local session for looking up table schemas. Catalogs are the same on any master.
     *
     * @param settings as returned by {@link #settings}
     * @throws RunException if Spark doesn't start
     */
    public static SparkSession catalogs(SparkConf settings) {
        SparkConf conf = settings.clone()
                .setAppName("waggle columns")
                .setMaster("local[1]")
                .set("spark.ui.enabled", "false")
                .set("spark.eventLog.enabled", "false");
        // Inferring a schema can start a job, which would wait for ever for the cluster's GPUs or CPUs per task.
        Stream.of(conf.getAll())
                .map(Tuple2::_1)
                .filter(RESOURCE_REQUEST.asMatchPredicate())
                .forEach(conf::remove);
        KryoTypes.addTo(conf);
        return started(conf, () -> SparkSession.builder().config(conf).getOrCreate());
    }

    /**
     * Returns the configuration that {@link #open} would derive from the user's settings and Spark's files, before it
     * adds the training defaults.
     */
    public static SparkConf settings(String master, Map<String, String> settings) {
        return conf("", master, settings);
    }

    /** Returns whether the driver and executor share one process. This is false for {@code local-cluster[…]}. */
    public static boolean isOneProcess(SparkConf conf) {
        String master = conf.get("spark.master");
        return master.equals("local") || master.startsWith("local[");
    }

    private static SparkConf conf(String name, String master, Map<String, String> settings) {
        SparkConf conf = new SparkConf().setAppName("waggle " + name);
        if (!master.isEmpty()) {
            conf.setMaster(master);
        }
        conf.setIfMissing("spark.master", "local[*]");
        // Spark 4's default, so that a recipe's SQL means the same on 3.5.
        conf.setIfMissing("spark.sql.ansi.enabled", "true");
        settings.forEach(conf::set);
        if (conf.get("spark.master").startsWith("local")) {
            conf.setIfMissing("spark.driver.host", "localhost");
            conf.setIfMissing("spark.driver.bindAddress", "127.0.0.1");
        }
        if (isOneProcess(conf)) {
            // Local mode assigns no GPUs, so tasks would wait forever. The process picks its GPU itself.
            conf.remove(TaskGpus.AMOUNT).remove(TaskGpus.TASK_AMOUNT);
            // Otherwise a task that runs out of memory would kill the process, and the error be lost.
            conf.setIfMissing("spark.executor.killOnFatalError.depth", "0");
            // After Ctrl-Z or a laptop's sleep, Spark would expire the only executor and later exit the JVM.
            conf.setIfMissing("spark.storage.blockManagerHeartbeatTimeoutMs", "365d");
        }
        if (TaskGpus.each(conf) > 0) {
            // Without this, tasks are assigned no GPU. A fraction lets several lanes share one.
            conf.setIfMissing(TaskGpus.TASK_AMOUNT, "1");
        }
        if (conf.get("spark.master").startsWith("local-cluster")) {
            conf.setIfMissing("spark.executor.extraClassPath", System.getProperty("java.class.path"));
        }
        return conf;
    }
}
