package org.waggle.service.cli;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;
import org.apache.spark.sql.SparkSession;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.UserEnvironment;
import org.waggle.driver.cli.option.SparkOptions;
import org.waggle.driver.observe.ObservedRun;
import org.waggle.driver.spark.BrokenGpu;
import org.waggle.driver.spark.LocalDisk;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.executor.host.hub.ModelCache;
import org.waggle.service.page.ServerPage;
import org.waggle.service.page.ServerToken;
import org.waggle.service.run.RunService;
import org.waggle.service.store.RunDirectory;
import org.waggle.service.store.UploadRoom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Starts Spark's own Connect server with Waggle's jars, and resumes the runs that its predecessor left. */
@Command(
        name = "serve",
        description = {
            "Starts a Spark Connect server, on which Python clients train and run models.",
            "It resumes the runs that were interrupted when it last ended. Clients run code",
            "as the server's user, and need its token: " + ServerToken.VARIABLE + ",",
            "or else one that the same user's clients on this machine find by themselves."
        })
final class ServeCommand implements Callable<Integer> {
    private static final String EXIT_WITHOUT_HEAP = "-XX:+ExitOnOutOfMemoryError";
    private static final String ADDRESS = "spark.connect.grpc.binding.address";
    private static final String PORT = "spark.connect.grpc.binding.port";
    private static final int DEFAULT_PORT = 15002;

    private static final Map<String, String> DEFAULTS = Map.of(
            // As in Spark's own launcher of the server.
            "spark.sql.artifact.isolation.enabled", "true",
            "spark.sql.artifact.isolation.alwaysApplyClassloader", "true",
            // Tables from createDataFrame are copied several times on the heap. Later clients cannot parse a unit.
            "spark.sql.session.localRelationSizeLimit",
                    Long.toString(Math.min(3L << 30, Runtime.getRuntime().maxMemory() / 16)),
            // Cached plans include Waggle's replies, which may be parts of files.
            "spark.connect.session.planCache.maxSize", "5",
            // Otherwise all tasks fail once two sessions have added different artifacts of one name.
            "spark.files.overwrite", "true",
            // Spark never deletes from this cache, which has a second copy of every run's code.
            "spark.files.useFetchCache", "false",
            "spark.ui.killEnabled", "false",
            "spark.sql.ui.retainedExecutions", "50");

    private static final Map<String, String> PROMETHEUS = Map.of(
            "spark.plugins", ObservedRun.class.getName(),
            "spark.metrics.namespace", "waggle",
            "spark.metrics.conf.driver.sink.prometheusServlet.class", "org.apache.spark.metrics.sink.PrometheusServlet",
            "spark.metrics.conf.driver.sink.prometheusServlet.path", "/metrics/prometheus");

    @Option(names = "--host", paramLabel = "ADDRESS", description = "Address to listen on (default: 127.0.0.1).")
    private @Nullable String host;

    @Option(names = "--port", paramLabel = "N", description = "Port to listen on (default: 15002); 0 takes a free one.")
    private @Nullable Integer port;

    @Option(
            names = "--folder",
            paramLabel = "DIR",
            description =
                    "Where clients' relative paths start, and runs are kept under runs/: a folder or Hadoop URI that executors can write (default: the working folder).")
    private @Nullable String folder;

    @Option(
            names = "--queue",
            paramLabel = "N",
            description = "Number of runs that may wait while one trains (default: 16).")
    private @Nullable Integer queue;

    @Mixin
    private SparkOptions spark = new SparkOptions();

    @Override
    public Integer call() throws InterruptedException, IOException, ReflectiveOperationException {
        SparkConf given = spark.conf();
        Map<String, String> settings = settings(given);
        InetAddress address = resolved(String.valueOf(settings.get(ADDRESS)));
        ConnectServer server = ConnectServer.find();
        LocalDisk.usePrivateTemporaryFolder();
        SparkContext context = SparkSessions.open("serve", "", settings).sc();
        SparkSession.builder().getOrCreate();
        Path home = RunDirectory.home(context);
        enter(home, context.hadoopConfiguration());
        RunService service = RunService.of(context);
        Optional<Integer> page = ServerPage.attach(context, given);
        BrokenGpu.endLocalModeToo();
        ServerToken.made().ifPresent(ConnectServer::requireToken);
        // A second server on the same port must fail before it touches the first one's token and runs.
        int bound = server.start(context, settings.get(ADDRESS) + ":" + settings.get(PORT));
        OtherLoopback.reserve(address, bound);
        if (page.isPresent()) {
            OtherLoopback.reserve(address, page.get());
        }
        ServerToken.made()
                .ifPresent(token -> System.out.println("The token is in " + TokenFile.write(token, address, bound)));
        service.recover();
        String name = reachable(String.valueOf(settings.get(ADDRESS)));
        // Reading the runs that have ended now spares the first visitor the wait.
        service.queries(new Storage(context.hadoopConfiguration())).list();
        noteHeap();
        ServerPage.url(name).ifPresent(url -> System.out.println("The page of runs is at " + url));
        System.out.printf("Serving sc://%s:%d, with runs in %s/runs%n", name, bound, RunDirectory.plain(context, home));
        while (!context.isStopped()) {
            TimeUnit.SECONDS.sleep(1);
        }
        throw new RunException(
                FailureKind.LOST,
                "Cannot continue: Spark has stopped (start the server again, which resumes its runs)");
    }

    private static void noteHeap() {
        if (!ManagementFactory.getRuntimeMXBean().getInputArguments().contains(EXIT_WITHOUT_HEAP)) {
            System.err.printf(
                    "note: add %s to the driver's Java options, so that a server without heap exits%n",
                    EXIT_WITHOUT_HEAP);
        }
    }

    /**
     * Makes the folder the start of relative paths, also for Spark's readers and writers if it is on their default file
     * system.
     */
    private static void enter(Path home, Configuration hadoop) throws IOException {
        new Storage(hadoop).makeFolder(home);
        UserEnvironment.use(
                variables(System.getenv()),
                "file".equals(home.toUri().getScheme()) ? home.toUri().getPath() : "");
        home.getFileSystem(hadoop).setWorkingDirectory(home);
    }

    /** Adds a server's defaults to the variables of its process. */
    static Map<String, String> variables(Map<String, String> given) {
        Map<String, String> variables = new TreeMap<>(given);
        variables.putIfAbsent(ModelCache.LIMIT, "auto");
        return variables;
    }

    private Map<String, String> settings(SparkConf conf) {
        String address = host == null ? conf.get(ADDRESS, "127.0.0.1") : host;
        int number = port == null ? conf.getInt(PORT, DEFAULT_PORT) : port;
        Check.that(
                number == 0 || (number >= 1024 && number <= 65535),
                "--port",
                number,
                "must be from 1024 to 65535, or 0 for any");
        UploadRoom.of(conf);
        Map<String, String> settings = new TreeMap<>(DEFAULTS);
        if (conf.getBoolean("spark.ui.prometheus.enabled", true)) {
            settings.putAll(PROMETHEUS);
        }
        Stream.of(conf.getAll()).forEach(setting -> settings.put(setting._1(), setting._2()));
        settings.putAll(ServerToken.settings(conf));
        settings.putAll(ServerPage.settings(conf, address));
        settings.put(ADDRESS, address);
        settings.put(PORT, Integer.toString(number));
        settings.put("spark.app.name", "waggle serve");
        settings.put(
                RunDirectory.HOME,
                spark.storage()
                        .qualified(folder == null ? conf.get(RunDirectory.HOME, ".") : folder)
                        .toString());
        if (queue != null) {
            Check.that(queue >= 0, "--queue", queue, "must be >= 0");
            settings.put(RunService.QUEUE, queue.toString());
        }
        return settings;
    }

    /**
     * Returns the host that a client should name. A wildcard is no destination, and Spark's client sends the token that
     * it requires without TLS only to {@code localhost}, on this machine or through a tunnel.
     */
    static String reachable(String address) throws UnknownHostException {
        return address.equals("127.0.0.1") || InetAddress.getByName(address).isAnyLocalAddress()
                ? "localhost"
                : address;
    }

    private static InetAddress resolved(String address) {
        try {
            return InetAddress.getByName(address);
        } catch (UnknownHostException e) {
            throw RunException.input("Invalid --host: %s (must be a name or an address of this machine)", address);
        }
    }
}
