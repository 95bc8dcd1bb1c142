package org.waggle.driver.cli.dryrun;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.waggle.common.recipe.EnvironmentRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.driver.dataset.Datasets;
import org.waggle.driver.dataset.snapshot.RowSample;
import org.waggle.driver.dataset.tables.ReferenceCheck;
import org.waggle.driver.dataset.tables.TableSnapshots;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.run.input.RowCounts;
import org.waggle.driver.run.memory.RowLengths;
import org.waggle.driver.run.memory.estimate.ImagePlan;
import org.waggle.driver.run.preflight.EnvironmentCheck;
import org.waggle.driver.run.preflight.RecipeWarnings;
import org.waggle.driver.run.preflight.RewardCheck;
import org.waggle.driver.run.preflight.ScoringContexts;
import org.waggle.driver.run.resolve.LazySpark;
import org.waggle.driver.run.resolve.LongReplies;
import org.waggle.driver.train.phase.PhaseExamples;
import org.waggle.driver.train.phase.PhaseTasks;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.Models;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.Query;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.rollout.inference.EpisodeRunner;

/**
 * Reads a recipe's data as a run would, without keeping it. Spark starts only if there is a dataset to read.
 *
 * @param spark holds the rows that were read, until the caller closes it
 * @param log receives the summary of each dataset, an example of each phase, and hints
 */
public record DataCheck(LazySpark spark, Storage storage, Log log, Extent extent) {

    /** How much of a large dataset is read. */
    public enum Extent {
        /** A {@link RowSample}. */
        SAMPLE,
        /** Every row. */
        ALL_ROWS
    }

    /** A task whose dataset is open, and the rows that it has of that dataset. */
    private record Opened(Task task, RowSample sample) {}

    /**
     * Validates the data of a recipe and its phases, except for queries over samples that do not exist yet.
     *
     * @return the examples of the phases, usable until Spark is closed
     * @throws org.waggle.common.failure.RunException if the data cannot be used
     */
    public List<PhaseExamples> read(Recipe recipe) {
        List<Model> models = Models.ofNodes(recipe, storage);
        Optional<TableSnapshots> tables =
                Optional.of(recipe).filter(TableSnapshots::areNeeded).map(any -> spark.tables(Optional.empty()));
        Recipe bound = tables.map(copies -> withCheckedTables(recipe, copies)).orElse(recipe);
        Recipe opened = bound;
        RowSample sample = RowSample.ALL;
        if (DerivedTask.source(recipe.task()) instanceof RowTask) {
            ModelSpec first = models.get(0).spec();
            Path folder = folder("");
            sample = sampled(bound.task(), first, RequiredColumns.of(bound), folder, log);
            opened = Datasets.opened(spark.context(), bound, first, folder, log);
            new ImagePlan(opened, storage).require();
        }
        if (tables.isPresent()) {
            new ReferenceCheck(tables.get()).requireAgreement(opened, log);
        }
        List<PhaseExamples> all = new ArrayList<>();
        Optional<Guarded<Environment>> environment = Optional.of(opened)
                .filter(Recipe::hasEnvironment)
                .map(own -> EpisodeRunner.of(EnvironmentRecipe.of(recipe), own.environment())
                        .environment());
        for (Recipe part : opened.parts()) {
            ModelSpec model = Models.ofNodes(part, storage).get(0).spec();
            if (EnvironmentCheck.appliesTo(part)) {
                new EnvironmentCheck(part, environment.orElseThrow(), model)
                        .beforeNewRun()
                        .forEach(log::warn);
            }
            all.addAll(readPhases(opened, part, model, environment, sample));
        }
        RecipeWarnings.report(opened, models, log);
        new ScoringContexts(recipe, storage, this::folder).warnings().forEach(log::warn);
        return all;
    }

    /** Returns the lengths of the rows that {@link #read} has seen, with the recipe that their replies need. */
    public RowLengths lengths(Recipe recipe, LongReplies replies) {
        return RowLengths.of(replies.recipe(recipe, storage, this::folder).orElse(recipe), storage, this::folder);
    }

    /** Takes the name of the phase that has the dataset, which is empty for the recipe's. */
    private Path folder(String phase) {
        return spark.folder(phase.isEmpty() ? "task" : "phase-" + phase);
    }

    private RowSample sampled(Task task, @Nullable ModelSpec model, RequiredColumns required, Path folder, Log shown) {
        return extent == Extent.SAMPLE
                ? Datasets.snapshot(spark.context(), task, model, required)
                        .map(whole -> Datasets.sampled(whole, folder, shown))
                        .orElse(RowSample.ALL)
                : RowSample.ALL;
    }

    private List<PhaseExamples> readPhases(
            Recipe whole, Recipe part, ModelSpec model, Optional<Guarded<Environment>> environment, RowSample sample) {
        List<PhaseExamples> all = new ArrayList<>();
        Map<String, Task> ownTasks = new HashMap<>();
        for (PhaseRecipe phase : part.phases()) {
            Opened opened = phase.hasOwnTask()
                    ? ownTask(whole, part, phase, model)
                    : new Opened(part.node(model.name()).task(), sample);
            Task task = opened.task();
            if (phase.hasOwnTask()) {
                ownTasks.put(phase.name(), task);
            }
            RowCounts.check(part, phase, task, opened.sample()).ifPresent(log);
            PhaseExamples.of(part, phase, model, task, environment).ifPresent(examples -> {
                examples.show(log);
                all.add(examples);
            });
        }
        RewardCheck rewards = RewardCheck.of(part, model, ownTasks, UnaryOperator.identity());
        // A text model's recipe passes on a machine that lacks the executors' packages.
        rewards.ofNewRun().run(phase -> rewards.scoresMedia()).forEach(log::warn);
        return all;
    }

    /**
     * Returns the recipe bound to its table snapshots, and logs a report on all reference queries. This comes before
     * row validation, which stops at the first bad query.
     */
    private Recipe withCheckedTables(Recipe recipe, TableSnapshots tables) {
        Recipe bound = tables.bind(recipe);
        Path folder = spark.folder("references");
        sampled(recipe.task(), null, RequiredColumns.NONE, folder, log.progressOnly());
        Task unvalidated =
                Datasets.opened(spark.context(), recipe.task(), null, RequiredColumns.NONE, folder, log.progressOnly());
        new ReferenceCheck(tables).report(bound.withTask(unvalidated), log);
        return bound;
    }

    private Opened ownTask(Recipe whole, Recipe recipe, PhaseRecipe phase, ModelSpec model) {
        Task source = DerivedTask.source(phase.task());
        if (!(source instanceof RowTask) || source instanceof Query) {
            return new Opened(phase.task(), RowSample.ALL);
        }
        Path folder = folder(phase.name());
        RequiredColumns required = RequiredColumns.of(whole, recipe, phase).storedIn(this::folder);
        RowSample sample = sampled(phase.task(), model, required, folder, log);
        Task task = Datasets.opened(spark.context(), phase.task(), model, required, folder, log);
        return new Opened(PhaseTasks.validated(recipe, phase, task), sample);
    }
}
