package org.waggle.integration;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;

/** Spark's standalone master and workers, each in a JVM of its own, from the jars on the class path. */
final class StandaloneCluster implements AutoCloseable {
    /** Settings under which a decommissioned executor migrates its blocks, and leaves soon after. */
    static final Map<String, String> MIGRATION = Map.of(
            "spark.decommission.enabled", "true",
            "spark.storage.decommission.enabled", "true",
            "spark.storage.decommission.rddBlocks.enabled", "true",
            "spark.storage.decommission.shuffleBlocks.enabled", "true",
            "spark.storage.decommission.replicationReattemptInterval", "200ms");

    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final String HOST = "127.0.0.1";

    /** Each worker has its own address, because Spark runs speculative tasks only on another host. */
    private static final String WORKER_HOST = "127.0.0.%d";

    private final List<Process> processes = new ArrayList<>();
    private final Path folder;
    private final int port;
    private final int cores;
    private final Map<String, String> daemonSettings;

    private StandaloneCluster(Path folder, int port, int cores, Map<String, String> daemonSettings) {
        this.daemonSettings = daemonSettings;
        this.folder = folder;
        this.port = port;
        this.cores = cores;
    }

    /**
     * Starts a master and workers of one core each.
     *
     * @param folder where logs go
     */
    static StandaloneCluster start(Path folder, int workers) throws IOException, InterruptedException {
        return start(folder, workers, 1);
    }

    /** As {@link #start(Path, int)}, with so many cores per worker. */
    static StandaloneCluster start(Path folder, int workers, int cores) throws IOException, InterruptedException {
        return start(folder, workers, cores, Map.of());
    }

    /**
     * As {@link #start(Path, int)}, with Spark settings for the master and the workers. A shuffle service listens on
     * all addresses, so only the first worker runs one.
     */
    static StandaloneCluster start(Path folder, int workers, Map<String, String> settings)
            throws IOException, InterruptedException {
        return start(folder, workers, 1, settings);
    }

    private static StandaloneCluster start(Path folder, int workers, int cores, Map<String, String> settings)
            throws IOException, InterruptedException {
        StandaloneCluster cluster = new StandaloneCluster(folder, Program.freePort(), cores, settings);
        try {
            cluster.launch("master", "org.apache.spark.deploy.master.Master", Map.of(), cluster.masterArguments());
            cluster.awaitLine("master", "New state: ALIVE");
            for (int worker = 0; worker < workers; worker++) {
                cluster.launchWorker(Map.of());
            }
            for (int worker = 0; worker < workers; worker++) {
                cluster.awaitWorker(worker);
            }
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    private void launchWorker(Map<String, String> variables) throws IOException {
        int number = workers();
        launch("worker-" + number, "org.apache.spark.deploy.worker.Worker", variables, workerArguments(number));
    }

    private void awaitWorker(int worker) throws IOException, InterruptedException {
        awaitLine("worker-" + worker, "Successfully registered with master");
    }

    /** Workers started so far, those that have left included. */
    private int workers() {
        return processes.size() - 1;
    }

    /** One worker more. */
    void join() throws IOException, InterruptedException {
        join(Map.of());
    }

    /** Adds a worker whose executors have these environment variables. */
    void join(Map<String, String> variables) throws IOException, InterruptedException {
        launchWorker(variables);
        awaitWorker(workers() - 1);
    }

    /** Permanently kills a worker and its executors with SIGKILL. */
    void leave(int worker) {
        Process process = processes.get(worker + 1);
        // Kill the worker first, or it would restart its executor.
        List<ProcessHandle> executors = process.descendants().toList();
        process.destroyForcibly();
        executors.forEach(ProcessHandle::destroyForcibly);
    }

    /** Stops a worker and its executors with SIGSTOP. Their connections stay open, and new ones are still accepted. */
    void freeze(int worker) {
        Process process = processes.get(worker + 1);
        List<String> command = new ArrayList<>(List.of("sh", "-c", "kill -STOP \"$@\"", "sh"));
        Stream.concat(process.descendants(), Stream.of(process.toHandle()))
                .forEach(each -> command.add(Long.toString(each.pid())));
        Waggle.Outcome outcome = Program.run(command);
        if (outcome.code() != 0) {
            throw new AssertionError("Cannot freeze the worker: " + outcome.err());
        }
    }

    /** Returns the address of a worker and its executors. */
    static String host(int worker) {
        return WORKER_HOST.formatted(worker + 2);
    }

    /** Returns the number of executor processes. */
    long executors() {
        return processes.stream().flatMap(Process::children).count();
    }

    /** Returns the number of executors that have begun to migrate their blocks. */
    long migratingExecutors() {
        try (Stream<Path> files = Files.walk(folder)) {
            long count = 0;
            for (Path log : files.filter(file -> file.endsWith("stderr")).toList()) {
                count += holds(log, lines -> lines.anyMatch(line -> line.contains("BlockManagerDecommissioner")))
                        ? 1
                        : 0;
            }
            return count;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String master() {
        return "spark://%s:%d".formatted(HOST, port);
    }

    /** Settings of a driver on this cluster, which waits for all workers. */
    List<String> settings() {
        return settings(workers());
    }

    /**
     * Settings of a driver on this cluster.
     *
     * @param executors number of single-core executors to request
     */
    List<String> settings(int executors) {
        List<String> settings = new ArrayList<>(ChildJvms.ofExecutors());
        settings.addAll(List.of(
                "--master",
                master(),
                "--conf",
                "spark.executor.memory=600m",
                "--conf",
                "spark.executor.cores=1",
                "--conf",
                "spark.cores.max=" + executors,
                "--conf",
                "spark.ui.enabled=false",
                "--conf",
                "spark.driver.host=" + HOST));
        return settings;
    }

    /** Returns {@link #settings()} as Spark properties. */
    Map<String, String> sparkSettings() {
        return settings().stream()
                .map(option -> option.split("=", 2))
                .filter(pair -> pair.length == 2)
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    /** Starts a context without Waggle's defaults, as a notebook does. Tasks run where they prefer, if they can. */
    JavaSparkContext open(Map<String, String> settings) {
        SparkConf conf = new SparkConf()
                .setAppName("test")
                .setMaster(master())
                .set("spark.scheduler.minRegisteredResourcesRatio", "1.0")
                .set("spark.scheduler.maxRegisteredResourcesWaitingTime", "5m")
                .set("spark.locality.wait", "10s");
        sparkSettings().forEach(conf::set);
        settings.forEach(conf::set);
        return new JavaSparkContext(conf);
    }

    private String[] masterArguments() {
        return new String[] {"--host", HOST, "--port", String.valueOf(port), "--webui-port", "0"};
    }

    private String[] workerArguments(int worker) {
        return new String[] {
            "--host",
            host(worker),
            "--cores",
            String.valueOf(cores),
            "--memory",
            "700m",
            "--webui-port",
            "0",
            "--work-dir",
            folder.resolve("worker-" + worker).toString(),
            master()
        };
    }

    private void launch(String name, String type, Map<String, String> variables, String... arguments)
            throws IOException {
        List<String> options =
                new ArrayList<>(List.of("-Xmx256m", "-Dlog4j2.level=INFO", "-Dspark.master.rest.enabled=false"));
        daemonSettings.forEach((key, value) -> options.add("-D%s=%s".formatted(key, value)));
        if (workers() > 0) {
            options.add("-Dspark.shuffle.service.enabled=false");
        }
        List<String> command = Program.java(options, type);
        command.addAll(List.of(arguments));
        ProcessBuilder process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log(name).toFile());
        process.environment().putAll(variables);
        processes.add(process.start());
    }

    private Path log(String name) {
        return folder.resolve(name + ".log");
    }

    private void awaitLine(String name, String text) throws IOException, InterruptedException {
        await(log(name), lines -> lines.anyMatch(line -> line.contains(text)));
    }

    private static void await(Path log, Predicate<Stream<String>> condition) throws IOException, InterruptedException {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (!holds(log, condition)) {
            if (System.nanoTime() > end) {
                throw new AssertionError("It did not happen. " + Files.readString(log));
            }
            TimeUnit.MILLISECONDS.sleep(20);
        }
    }

    private static boolean holds(Path log, Predicate<Stream<String>> condition) throws IOException {
        try (Stream<String> lines = Files.lines(log, StandardCharsets.UTF_8)) {
            return condition.test(lines);
        }
    }

    @Override
    public void close() {
        processes.forEach(process -> process.descendants().forEach(ProcessHandle::destroyForcibly));
        processes.forEach(Process::destroyForcibly);
    }
}
