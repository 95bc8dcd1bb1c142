package org.waggle.driver.run;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToLongBiFunction;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.RunStart;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Component;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.common.warning.RunWarning;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.Datasets;
import org.waggle.driver.dataset.incremental.DataIncrement;
import org.waggle.driver.dataset.tables.ReferenceCheck;
import org.waggle.driver.dataset.tables.TableSnapshots;
import org.waggle.driver.observe.progress.RunWarnings;
import org.waggle.driver.observe.progress.StrictWarnings;
import org.waggle.driver.run.input.NamedCheckpoints;
import org.waggle.driver.run.input.PhaseData;
import org.waggle.driver.run.input.RowCounts;
import org.waggle.driver.run.input.RunData;
import org.waggle.driver.run.input.RunResources;
import org.waggle.driver.run.input.StoredCode;
import org.waggle.driver.run.input.StoredPaths;
import org.waggle.driver.run.memory.MemoryCheck;
import org.waggle.driver.run.memory.PlacedRun;
import org.waggle.driver.run.memory.RowLengths;
import org.waggle.driver.run.memory.RowRoom;
import org.waggle.driver.run.memory.estimate.ImagePlan;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.driver.run.preflight.CodeCheck;
import org.waggle.driver.run.resolve.LongReplies;
import org.waggle.driver.spark.GpuSize;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.files.ClusterLibraries;
import org.waggle.driver.spark.files.ClusterResources;
import org.waggle.driver.train.phase.HeldOutTargets;
import org.waggle.driver.train.plan.Lengths;
import org.waggle.executor.model.ModelMigration;
import org.waggle.executor.model.Models;
import org.waggle.executor.model.policy.ModelSpec;

/**
 * Creates the folder of a new run. The recipe is written last, so a failed start leaves no run behind.
 *
 * @param writer gives the text of the recipe to store
 * @param engine chooses the automatic engine settings again, if the rows turn out to be long
 * @param replies lengthens the samplers' defaults, if the supervised completions turn out to be long
 * @param log receives only the progress of long preparation, since the run describes its data when it starts
 */
public record RunSetup(
        JavaSparkContext spark,
        Recipe recipe,
        Function<Recipe, String> writer,
        Function<Recipe, EngineRecipe> engine,
        LongReplies replies,
        Log log) {
    private static final Logger LOG = LoggerFactory.getLogger(RunSetup.class);

    /** A new run's folder, and the recipe that it stores. */
    public record Created(RunFolder folder, Recipe recipe) {}

    /** Creates a run that uses all of its task's files. */
    public Created of(Path root) {
        return of(root, (own, folder) -> 0L, 0).orElseThrow();
    }

    /** Creates a run on newly arrived data, or returns empty if there are fewer than {@code minProblems} problems. */
    public Optional<Created> of(Path root, DataIncrement increment, int minProblems) {
        ModelSpec model =
                Models.ofNodes(recipe, HadoopSettings.storage(spark)).get(0).spec();
        ToLongBiFunction<Recipe, RunFolder> arrived = (own, folder) -> {
            Recipe bound = new TableSnapshots(spark, folder.tables(), Optional.empty(), log.progressOnly()).bind(own);
            return Datasets.arrived(spark, bound, model, folder.data(), increment, log);
        };
        return of(root, arrived, minProblems);
    }

    /** {@code data} writes the run's data before the recipe's datasets are opened, and counts the problems. */
    private Optional<Created> of(Path root, ToLongBiFunction<Recipe, RunFolder> data, int minProblems) {
        Storage storage = HadoopSettings.storage(spark);
        // Preparing the data may take longer than a running run keeps a checkpoint.
        new NamedCheckpoints(storage, new RunFolder(root)).keep(recipe);
        Components.all(recipe, Component.class).forEach(Component::checkSetup);
        Recipe prepared = new ClusterResources(spark).prepare(recipe);
        new ClusterLibraries(spark).require(recipe);
        if (GpuSize.fromSettings(spark.getConf()) > 0) {
            new MemoryCheck(PlacedRun.on(spark, RunMemory.of(recipe, storage))).requireGpu();
        }
        RunFolder folder = RunFolder.create(storage, root);
        try {
            return fill(storage, folder, prepared, data, minProblems);
        } finally {
            if (!storage.exists(folder.recipe())) {
                new RunStart(storage, folder).discard();
            }
        }
    }

    private Optional<Created> fill(
            Storage storage,
            RunFolder folder,
            Recipe prepared,
            ToLongBiFunction<Recipe, RunFolder> data,
            int minProblems) {
        new RunResources(spark, folder).requireFolders(recipe);
        if (!new RunSetup(spark, prepared, writer, engine, replies, log)
                .isMade(storage, folder, () -> data.applyAsLong(recipe, folder), minProblems)) {
            return Optional.empty();
        }
        Optional<Recipe> longer = replies.recipe(recipe, storage, folder);
        if (longer.isPresent()) {
            // The data are read again, since each prompt must leave room for a completion.
            return new RunSetup(spark, longer.get(), writer, engine, LongReplies.IGNORED, log)
                    .of(folder.root(), data, minProblems);
        }
        new StoredPaths(storage, folder).store(recipe);
        new StoredCode(storage, folder).store(recipe);
        ModelMigration.markNewRun(recipe, storage, folder);
        Recipe fitted = room(storage, folder).fitted();
        folder.writeRecipe(storage, writer.apply(fitted));
        return Optional.of(new Created(folder, fitted));
    }

    private RowRoom room(Storage storage, RunFolder folder) {
        return new RowRoom(
                RowLengths.of(recipe, storage, folder),
                engine,
                each -> PlacedRun.on(spark, RunMemory.of(each, storage)));
    }

    private boolean isMade(Storage storage, RunFolder folder, LongSupplier problems, int minProblems) {
        if (problems.getAsLong() < minProblems) {
            return false;
        }
        Recipe opened = RunData.opened(spark, recipe, folder, log.progressOnly());
        new ImagePlan(opened, storage).require();
        HeldOutTargets.require(opened);
        requireReferences(folder, opened);
        List<Warning> warnings = new CodeCheck(spark, recipe, StoredCode.originals(recipe), true)
                .run(opened, recipe.phases().get(0).name());
        warnings.forEach(warning -> LOG.warn(warning.line()));
        RunWarnings.begin(storage, folder, warnings);
        StrictWarnings.require(recipe.warnings(), RunWarnings.read(storage, folder));
        List<Warning> ofPhases = new PhaseData(spark, folder, log).warnings(recipe);
        StrictWarnings.require(
                recipe.warnings(),
                ofPhases.stream().map(warning -> RunWarning.at(0, warning)).toList());
        RowCounts.of(spark, recipe, folder, Lengths.NONE, log);
        room(storage, folder).require();
        return true;
    }

    private void requireReferences(RunFolder folder, Recipe opened) {
        if (TableSnapshots.areNeeded(recipe)) {
            TableSnapshots tables = new TableSnapshots(spark, folder.tables(), Optional.empty(), log.progressOnly());
            tables.bind(recipe);
            new ReferenceCheck(tables).requireAgreement(opened, log);
        }
    }
}
