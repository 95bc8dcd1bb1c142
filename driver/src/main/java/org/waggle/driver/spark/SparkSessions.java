package org.waggle.driver.spark;

import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.driver.spark.access.PrivateApplication;
import scala.Tuple2;

/** Starts Spark with {@link SparkDefaults}. Settings from {@code --conf} or spark-submit override them. */
public final class SparkSessions {
    /**
     * What a local session must not take from a cluster's settings. Its jobs would wait for ever for GPUs or CPUs, it
     * would listen on the driver's address, and only Kubernetes accepts a secret's file.
     */
    private static final Pattern OF_CLUSTER = Pattern.compile(
            "spark\\.(\\w+\\.resource\\..*|task\\.cpus|driver\\.(host|bindAddress)|authenticate\\.secret.*)");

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
        Optional<SparkSession> shared = running()
                .filter(session -> session.sparkContext().master().equals(conf.get("spark.master"))
                        && hasAll(session.sparkContext().getConf(), settings));
        if (shared.isPresent()) {
            return new BorrowedContext(shared.get());
        }
        SparkDefaults.addForTraining(conf);
        KryoTypes.addTo(conf);
        return started(conf, () -> {
            JavaSparkContext context = new JavaSparkContext(PrivateApplication.prepare(conf));
            requireAnswer(context.sc());
            SessionAccess.startEndpoints(context.sc());
            return context;
        });
    }

    private static boolean hasAll(SparkConf conf, Map<String, String> settings) {
        return settings.entrySet().stream()
                .allMatch(setting -> setting.getValue().equals(conf.get(setting.getKey(), null)));
    }

    private static final class BorrowedContext extends JavaSparkContext {
        private final SessionAccess access;

        BorrowedContext(SparkSession session) {
            super(session.sparkContext());
            access = SessionAccess.open(session);
        }

        @Override
        public void close() {
            // The application that started the context stops it.
            access.close();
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

    /** Returns whether {@link #open} failed because this Spark lacks the jars for YARN or Kubernetes. */
    public static boolean lacksClusterManager(RunException failure) {
        return failure.getCause() != null && isUnknownManager(failure.getCause());
    }

    private static boolean isUnknownManager(Throwable failure) {
        return String.valueOf(failure.getMessage()).matches("Could not parse Master URL: '(yarn|k8s://.*)'");
    }

    private static String reason(Exception failure) {
        if (isUnknownManager(failure)) {
            return "this Spark does not include that cluster manager; set SPARK_HOME to the cluster's Spark";
        }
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
        conf.setIfMissing(SparkDefaults.PLAN_FIELDS, "1000");
        KryoTypes.addTo(conf);
        return started(conf, () -> {
            SparkSession session = session(conf);
            requireAnswer(session.sparkContext());
            SessionAccess.startEndpoints(session.sparkContext());
            return session;
        });
    }

    private static SparkSession session(SparkConf conf) {
        // The builder would start its context from a plain copy of the settings, which loses the UI's address.
        SparkContext context = SparkContext.getOrCreate(PrivateApplication.prepare(conf));
        return SparkSession.builder().sparkContext(context).config(conf).getOrCreate();
    }

    /** Returns the session already running in this process, if any. */
    public static Optional<SparkSession> running() {
        scala.Option<SparkSession> active = SparkSession.getActiveSession();
        return active.isDefined() ? unlessStopped(active) : byDefault();
    }

    /** Returns the session of the threads that have no active one. */
    static Optional<SparkSession> byDefault() {
        return unlessStopped(SparkSession.getDefaultSession());
    }

    private static Optional<SparkSession> unlessStopped(scala.Option<SparkSession> any) {
        return any.isDefined() && !any.get().sparkContext().isStopped() ? Optional.of(any.get()) : Optional.empty();
    }

    /**
     * Runs work with a session as the thread's active one, so that it and its jobs read that session's settings and
     * tables.
     */
    public static <R> R within(SparkSession session, Supplier<R> work) {
        scala.Option<SparkSession> before = SparkSession.getActiveSession();
        SessionAccess access = SessionAccess.open(session);
        SparkSession.setActiveSession(session);
        try (access) {
            return work.get();
        } finally {
            if (before.isDefined()) {
                SparkSession.setActiveSession(before.get());
            } else {
                SparkSession.clearActiveSession();
            }
        }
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
        Stream.of(conf.getAll())
                .map(Tuple2::_1)
                .filter(OF_CLUSTER.asMatchPredicate())
                .forEach(conf::remove);
        KryoTypes.addTo(conf);
        return started(conf, () -> session(conf));
    }

    /** Computes with the running session or, if there is none, with one of {@link #catalogs} that is then stopped. */
    public static <T> T withCatalogs(SparkConf settings, Function<SparkSession, T> work) {
        Optional<SparkSession> running = running();
        if (running.isPresent()) {
            return work.apply(running.get());
        }
        SparkSession catalogs = catalogs(settings);
        try {
            return work.apply(catalogs);
        } finally {
            catalogs.stop();
        }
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

    /** Returns whether one process runs all tasks, and retries none. A master such as {@code local[2,3]} retries. */
    public static boolean runsTasksOnce(SparkConf conf) {
        return isOneProcess(conf) && !conf.get("spark.master").contains(",");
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
        if (isOneProcess(conf)) {
            // Local mode assigns no GPUs, so tasks would wait forever. The process picks its GPU itself.
            conf.remove(TaskGpus.AMOUNT).remove(TaskGpus.TASK_AMOUNT);
        }
        SparkDefaults.forExecutors(conf).forEach(conf::setIfMissing);
        SecretSettings.settings(conf).forEach(conf::set);
        if (conf.get("spark.master").startsWith("local-cluster")) {
            conf.setIfMissing("spark.executor.extraClassPath", System.getProperty("java.class.path"));
        }
        return conf;
    }
}
