package org.waggle.driver.cli.option;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalInt;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.memory.MemoryCheck;
import org.waggle.driver.run.memory.PlacedRun;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.driver.run.resolve.LazySpark;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.spark.GpuSize;
import org.waggle.driver.spark.RunningCluster;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.executor.engine.runtime.Libtorch;
import org.waggle.executor.host.hub.HubEnvironment;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options of every command that starts Spark. */
public final class SparkOptions {
    @Option(
            names = "--master",
            paramLabel = "URL",
            defaultValue = "",
            description = "Spark master, such as local[2] or spark://host:7077 (default: spark-submit's, or local[*]).")
    private String master = "";

    @Mixin
    private GpuOption gpu = new GpuOption();

    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(names = "--conf", paramLabel = "KEY=VALUE", description = "Spark configuration property; may be repeated.")
    void configure(Map<String, String> given) {
        settings = given;
        // Models are downloaded while the recipe is read, before Spark starts.
        HubEnvironment.useSparkSettings(given);
    }

    /** Returns the Spark settings from {@code --conf} and {@code --gpu}. */
    private Map<String, String> settings() {
        if (gpu.requested().isEmpty()) {
            return settings;
        }
        if (!isLocal() && !gpu.requested().equals(Libtorch.NO_GPU)) {
            throw RunException.input(
                    "Invalid --gpu: %s (must be %s on a cluster, where Spark assigns GPUs to executors: %s)",
                    gpu.requested(), Libtorch.NO_GPU, TaskGpus.AMOUNT);
        }
        Map<String, String> all = new LinkedHashMap<>(settings);
        all.put(TaskGpus.GPU_SETTING, gpu.requested());
        return all;
    }

    /** The GPU that commands compute on in this process; empty for the CPU. */
    public OptionalInt gpu() {
        return gpu.ofThisProcess();
    }

    /** Returns whether the options set a Spark master. */
    public boolean isChosen() {
        return !master.isEmpty() || settings.containsKey("spark.master");
    }

    /** Returns whether Spark runs in local mode, in a single process. */
    public boolean isLocal() {
        String text = master.isEmpty() ? settings.getOrDefault("spark.master", "") : master;
        String chosen = text.isEmpty() ? System.getProperty("spark.master", "local[*]") : text;
        return chosen.startsWith("local") && !chosen.startsWith("local-cluster");
    }

    /** Opens a session on {@code otherMaster}, ignoring {@code --master}. */
    public JavaSparkContext open(String name, String otherMaster, Map<String, String> defaults) {
        Map<String, String> all = new LinkedHashMap<>(defaults);
        all.putAll(settings());
        all.remove("spark.master");
        return SparkSessions.open(name, otherMaster, all);
    }

    /** Returns storage with the Hadoop settings that the session will have. */
    public Storage storage() {
        return Storages.open(settings);
    }

    /** Returns the storage and Spark settings against which a recipe is resolved. */
    public RunResolutionContext resolutionContext() {
        return new RunResolutionContext(storage(), conf());
    }

    /**
     * As {@link #resolutionContext()}, but starts Spark early if a recipe's defaults need the size of the cluster or of
     * its GPUs, or the columns of a table or of large files.
     */
    public RunResolutionContext resolutionContext(LazySpark spark) {
        return RunResolutionContext.forRun(storage(), conf(), () -> running(spark))
                .scanningWith(spark.scans());
    }

    /** Refuses a run that the executors' GPUs cannot hold, as its start would. Starts Spark only if there are GPUs. */
    public void requireGpu(LazySpark spark, RunMemory run) {
        if (GpuSize.fromSettings(conf()) > 0) {
            new MemoryCheck(PlacedRun.on(running(spark).spark(), run)).requireGpu();
        }
    }

    private static RunningCluster running(LazySpark spark) {
        JavaSparkContext context = spark.context();
        // Otherwise inspecting a table would start its own session, and stop this context with it.
        SparkSession.builder().getOrCreate();
        return new RunningCluster(context, System.err::println);
    }

    /** Returns the settings that a session will have. */
    public SparkConf conf() {
        return SparkSessions.settings(master, settings());
    }

    /** Starts a Spark application, which the caller closes. */
    public JavaSparkContext open(String name) {
        return SparkSessions.open(name, master, settings());
    }

    /** Returns a Spark application that starts on first use. */
    public LazySpark lazily(String name) {
        return new LazySpark(() -> open(name), System.err::println);
    }

    /** Starts a session for SQL queries. */
    public SparkSession sql(String name) {
        return SparkSessions.sql(name, master, settings());
    }
}
