package org.waggle.driver.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.recipe.EnvironmentRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.common.warning.SetupWarning;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.Datasets;
import org.waggle.driver.dataset.tables.ReferenceCheck;
import org.waggle.driver.dataset.tables.TableSnapshots;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.phase.EnvironmentCheck;
import org.waggle.driver.phase.PhaseExamples;
import org.waggle.driver.phase.PhaseTasks;
import org.waggle.driver.resolve.LazySpark;
import org.waggle.driver.run.RecipeWarnings;
import org.waggle.driver.run.RewardCheck;
import org.waggle.driver.run.RowCounts;
import org.waggle.executor.guard.Guarded;
import org.waggle.executor.inference.EpisodeRunner;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.Models;
import org.waggle.executor.policy.ModelSpec;
import org.waggle.executor.task.DerivedTask;
import org.waggle.executor.task.Query;
import org.waggle.executor.task.RowTask;

/** Reads a recipe's data as a run would, without keeping it. Spark starts only if there is a dataset to read. */
public final class DataCheck implements AutoCloseable {
    private final LazySpark spark;
    private final Storage storage;
    private final Log log;

    /**
     * Creates a check.
     *
     * @param starter starts Spark; called at most once
     * @param log receives the summary of each dataset, an example of each phase, and hints
     */
    public DataCheck(Supplier<JavaSparkContext> starter, Storage storage, Log log) {
        this.spark = new LazySpark(starter, log);
        this.storage = storage;
        this.log = log;
    }

    /**
     * Validates the data of a recipe and its phases, except for queries over samples that do not exist yet.
     *
     * @return the examples of the phases, usable until this is closed
     * @throws org.waggle.common.failure.RunException if the data cannot be used
     */
    public List<PhaseExamples> read(Recipe recipe) {
        List<Model> models = Models.ofNodes(recipe, storage);
        Recipe bound = TableSnapshots.areNeeded(recipe) ? withCheckedTables(recipe) : recipe;
        Recipe opened = DerivedTask.source(recipe.task()) instanceof RowTask
                ? Datasets.opened(spark.context(), bound, models.get(0).spec(), spark.folder("task"), log)
                : bound;
        List<PhaseExamples> all = new ArrayList<>();
        Optional<Guarded<Environment>> environment = Optional.of(opened)
                .filter(Recipe::hasEnvironment)
                .map(any -> EpisodeRunner.of(EnvironmentRecipe.of(recipe), opened.environment())
                        .environment());
        for (Recipe part : opened.parts()) {
            ModelSpec model = Models.ofNodes(part, storage).get(0).spec();
            if (EnvironmentCheck.appliesTo(part)) {
                new EnvironmentCheck(part, environment.orElseThrow(), model)
                        .beforeNewRun()
                        .forEach(log::warn);
            }
            all.addAll(readPhases(part, model, environment));
        }
        RecipeWarnings.report(opened, models, log);
        return all;
    }

    private List<PhaseExamples> readPhases(Recipe part, ModelSpec model, Optional<Guarded<Environment>> environment) {
        List<PhaseExamples> all = new ArrayList<>();
        Map<String, Task> ownTasks = new HashMap<>();
        for (PhaseRecipe phase : part.phases()) {
            if (phase.hasOwnTask()) {
                ownTasks.put(phase.name(), ownTask(part, phase, model));
            }
            Task task =
                    ownTasks.getOrDefault(phase.name(), part.node(model.name()).task());
            RowCounts.check(part, phase, task).ifPresent(log);
            PhaseExamples.of(part, phase, model, task, environment).ifPresent(examples -> {
                examples.show(log);
                all.add(examples);
            });
        }
        RewardCheck rewards = RewardCheck.of(part, model, ownTasks, UnaryOperator.identity());
        // A text model's recipe passes on a machine that lacks the executors' packages.
        rewards.run(phase -> rewards.scoresMedia()).forEach(log::warn);
        return all;
    }

    /**
     * Returns the recipe bound to its table snapshots, and logs a report on all reference queries. This comes before
     * row validation, which stops at the first bad query.
     */
    private Recipe withCheckedTables(Recipe recipe) {
        TableSnapshots tables = spark.tables(Optional.empty());
        Recipe bound = tables.bind(recipe);
        Task unvalidated = Datasets.opened(
                spark.context(), recipe.task(), null, RequiredColumns.NONE, spark.folder("references"), line -> {});
        new ReferenceCheck(tables).lines(bound.withTask(unvalidated)).forEach(this::showReferenceLine);
        return bound;
    }

    /** The extension point that checks reference queries returns only lines, and marks its warnings by their prefix. */
    private void showReferenceLine(String line) {
        if (line.startsWith(Warning.HINT)) {
            log.warn(SetupWarning.REFERENCE_QUERIES.of(line.substring(Warning.HINT.length())));
        } else {
            log.accept(line);
        }
    }

    private Task ownTask(Recipe recipe, PhaseRecipe phase, ModelSpec model) {
        Task source = DerivedTask.source(phase.task());
        if (!(source instanceof RowTask) || source instanceof Query) {
            return phase.task();
        }
        Path folder = spark.folder("phase-" + phase.name());
        return PhaseTasks.validated(
                recipe,
                phase,
                Datasets.opened(spark.context(), phase.task(), model, RequiredColumns.of(recipe, phase), folder, log));
    }

    @Override
    public void close() {
        spark.close();
    }
}
