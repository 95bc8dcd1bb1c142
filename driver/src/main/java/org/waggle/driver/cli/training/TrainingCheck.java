package org.waggle.driver.cli.training;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Secrets;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.yaml.RecipeSecrets;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.dryrun.CheckLog;
import org.waggle.driver.cli.dryrun.DataCheck;
import org.waggle.driver.cli.dryrun.RunPlan;
import org.waggle.driver.cli.dryrun.TrialEpisodes;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.cli.option.SparkOptions;
import org.waggle.driver.observe.progress.StrictWarnings;
import org.waggle.driver.run.memory.MemoryCheck;
import org.waggle.driver.run.memory.MemoryReport;
import org.waggle.driver.run.memory.PlacedRun;
import org.waggle.driver.run.memory.RowLengths;
import org.waggle.driver.run.memory.RowRoom;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.driver.run.resolve.LazySpark;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.run.resolve.TrainingRecipes;
import org.waggle.driver.spark.ConfiguredCluster;
import org.waggle.driver.spark.GpuSize;
import org.waggle.driver.spark.LaneSpread;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.train.phase.PhaseExamples;

/** Validates a training recipe and its data for {@code waggle check}, and prints the training plan. */
record TrainingCheck(RecipeOptions recipes, SparkOptions spark, Launcher.CheckOptions options) {
    private static final String NAME = "check";
    private static final String SOURCE = "the resolved recipe";

    /** Prints the findings first, since they are what a person reads, and then the recipe and its plan. */
    void run(RecipeText text, List<String> overrides) {
        CheckLog log = new CheckLog(System.out, System.err);
        RunResolutionContext resolution = spark.resolutionContext();
        Storage storage = resolution.storage();
        Recipe read;
        String machines;
        RowRoom room;
        try (LazySpark cluster = new LazySpark(() -> session(log), log)) {
            read = new TrainingRecipes(resolution.scanningWith(cluster.scans()), log::warn)
                    .readIfItFits(text.name(), text.text(), overrides, run -> requireMemory(placed(run)));
            RunPlan.warnOfModels(read, storage, log);
            machines = RunPlan.hardwareChecks(read, storage, spark.conf(), log) + RunPlan.servers(read, log);
            if (!spark.isLocal() && ConfiguredCluster.statesExecutors(spark.conf())) {
                new LaneSpread(read, spark.conf(), resolution.cluster().executors())
                        .hint()
                        .ifPresent(log::warn);
            }
            room = new RowRoom(
                    tryData(cluster, read, storage, log),
                    resolution::refitted,
                    each -> placed(RunMemory.of(each, storage)));
        }
        Recipe fitted = room.fitted();
        PlacedRun placed = room.placed();
        List<String> memory = new MemoryReport(placed).verdict(log);
        log.printWarnings();
        memory.forEach(log);
        System.out.println();
        printRedacted(fitted, log);
        System.out.print(Secrets.redact(resolution.decisions() + RunPlan.of(placed, storage)) + machines);
        // Last, so that a cluster's recipe and data can be validated on any machine.
        if (describesThisMachine()) {
            room.require();
        }
        requireMemory(placed);
        StrictWarnings.require(read.warnings(), log.warnings());
    }

    /** The plan needs only the cluster's settings, so a machine that cannot submit to it reads the data itself. */
    private JavaSparkContext session(CheckLog log) {
        try {
            return spark.open(NAME);
        } catch (RunException e) {
            if (!SparkSessions.lacksClusterManager(e)) {
                throw e;
            }
            log.note(
                    "this Spark cannot submit to %s, so the data are read here; set SPARK_HOME to read them on the cluster"
                            .formatted(spark.conf().get("spark.master")));
            return spark.open(NAME, "local[*]", Map.of());
        }
    }

    private PlacedRun placed(RunMemory run) {
        return PlacedRun.fromSettings(run, spark.conf());
    }

    private void requireMemory(PlacedRun placed) {
        MemoryCheck memory = new MemoryCheck(placed);
        if (!GpuSize.isAssumed(spark.conf())) {
            memory.requireGpu();
        }
        if (describesThisMachine()) {
            memory.requireMachine();
        }
    }

    /** A configured GPU size may describe another machine. */
    private boolean describesThisMachine() {
        return spark.isLocal() && !spark.conf().contains(GpuSize.SETTING);
    }

    private RowLengths tryData(LazySpark cluster, Recipe read, Storage storage, CheckLog log) {
        try {
            DataCheck data = new DataCheck(cluster, storage, log, options.extent());
            List<PhaseExamples> phases = data.read(read);
            write(phases);
            new TrialEpisodes(options.episodes(), storage, log).play(read, phases);
            return data.lengths(read);
        } catch (RunException e) {
            // They may explain the failure.
            if (!log.warnings().isEmpty()) {
                log.printWarnings();
            }
            throw e;
        }
    }

    /** Prints the recipe with its secrets masked, because the output ends up in CI logs and bug reports. */
    private void printRedacted(Recipe resolved, CheckLog log) {
        String yaml = recipes.write(resolved);
        System.out.println(RecipeSecrets.redact(SOURCE, yaml));
        if (RecipeSecrets.containsSecrets(SOURCE, yaml)) {
            log.accept("Secrets and URL queries are redacted above; restore them before you train from this output.");
        }
    }

    private void write(List<PhaseExamples> phases) {
        Path examplesFile = options.examplesFile();
        if (examplesFile == null) {
            return;
        }
        try {
            Files.write(
                    examplesFile,
                    phases.stream()
                            .flatMap(examples -> examples.json(options.exampleCount()))
                            .map(Object::toString)
                            .toList());
        } catch (IOException e) {
            throw RunException.input(
                    "Cannot write --examples %s (must be a writable file in an existing folder)", examplesFile);
        }
    }
}
