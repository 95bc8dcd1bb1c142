package org.waggle.driver.dataset;

import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.incremental.Arrivals;
import org.waggle.driver.dataset.snapshot.DataCounts;
import org.waggle.driver.dataset.snapshot.Snapshot;
import org.waggle.driver.dataset.snapshot.SnapshotManifest;
import org.waggle.driver.dataset.snapshot.SnapshotTask;
import org.waggle.driver.dataset.validation.Fate;
import org.waggle.driver.dataset.validation.Needs;
import org.waggle.driver.dataset.validation.PreprocessingCheck;
import org.waggle.executor.policy.ModelSpec;
import org.waggle.executor.task.DerivedTask;
import org.waggle.executor.task.RowTask;

/** Makes recipes ready whose problems come from files; others stay as they are. */
public final class Datasets {
    private Datasets() {}

    /**
     * The recipe with problems that can be asked for.
     *
     * @param model whose tokens are counted
     * @param folder where the snapshot lies, which is taken as it is: a run that has begun never reads its files again,
     *     also after an upgrade that would read them otherwise; it is made if no whole one is there
     * @param told is told what became of the rows
     * @throws RunException if the data can't be used, or the recipe wants more of it than is there
     */
    public static Recipe opened(
            JavaSparkContext spark, Recipe recipe, ModelSpec model, Path folder, Consumer<String> told) {
        if (!(DerivedTask.source(recipe.task()) instanceof RowTask)) {
            return recipe;
        }
        Recipe opened = recipe.with(opened(spark, recipe.task(), model, Needs.of(recipe), folder, told));
        if (!opened.contradictions().isEmpty()) {
            throw new RunException(FailureKind.INPUT, String.join("\n", opened.contradictions()));
        }
        return opened;
    }

    /**
     * The task with problems that can be asked for.
     *
     * @param model whose tokens are counted; null: none are, and no problem is too long
     * @param needs what is done with the problems
     * @param folder where the snapshot lies, which is taken as it is; it is made if no whole one is there
     * @param told is told what became of the rows
     * @throws RunException if the data can't be used
     */
    public static Task opened(
            JavaSparkContext spark,
            Task task,
            @Nullable ModelSpec model,
            Needs needs,
            Path folder,
            Consumer<String> told) {
        if (!(DerivedTask.source(task) instanceof RowTask settings)) {
            return task;
        }
        Needs ofRows = task instanceof DerivedTask derived ? needs.of(derived) : needs;
        if (model != null) {
            new PreprocessingCheck(settings, ofRows, model).require(task);
        }
        SnapshotManifest manifest = SnapshotManifest.read(new Storage(spark.hadoopConfiguration()), folder)
                .orElseGet(() -> written(new Snapshot(spark, settings, model, ofRows), folder));
        if (!manifest.hasTrainingExamples()) {
            throw RunException.input(
                    "Cannot train on data %s: no usable rows remain (%s)%s",
                    settings.path(),
                    DataCounts.of(manifest),
                    manifest.summary().stream()
                            .filter(line -> line.startsWith(SnapshotManifest.LENGTH_LIMITS))
                            .map("; "::concat)
                            .collect(Collectors.joining()));
        }
        told.accept("data: " + DataCounts.of(manifest));
        manifest.summary().forEach(line -> told.accept(line.startsWith("hint: ") ? line : "  " + line));
        return DerivedTask.withSource(
                task,
                new SnapshotTask(
                        settings,
                        new SerializableStorage(spark.hadoopConfiguration()),
                        folder.toString(),
                        manifest.parts(),
                        manifest.absent().keySet(),
                        manifest.sourceColumns()));
    }

    /**
     * Returns an opened recipe with the rows that a phase trains on: SFT skips completions that are labelled as bad.
     */
    public static Recipe forPhase(Recipe recipe, PhaseRecipe phase) {
        if (!phase.signals().contains(TrainingSignal.DEMONSTRATIONS)) {
            return recipe;
        }
        Recipe filtered = recipe.with(forPhase(recipe.task(), phase));
        for (String node : recipe.nodes().keySet()) {
            filtered = filtered.with(node, forPhase(recipe.node(node).task(), phase));
        }
        return filtered;
    }

    /** Returns an opened task with the rows that a phase trains on. */
    public static Task forPhase(Task task, PhaseRecipe phase) {
        return phase.signals().contains(TrainingSignal.DEMONSTRATIONS)
                        && DerivedTask.source(task) instanceof SnapshotTask rows
                ? DerivedTask.withSource(task, rows.withoutNegatives())
                : task;
    }

    private static SnapshotManifest written(Snapshot snapshot, Path folder) {
        new Storage(snapshot.spark().hadoopConfiguration()).delete(folder);
        return snapshot.write(folder);
    }

    /**
     * Makes the snapshot of what has come for a run of a series, which {@link #opened} then finds.
     *
     * @param recipe whose task is a dataset
     * @param model whose tokens are counted
     * @param folder where the snapshot is made, in place of what lies there
     * @return number of training problems; may be 0
     * @throws RunException if the data can't be used
     */
    public static long arrived(JavaSparkContext spark, Recipe recipe, ModelSpec model, Path folder, Arrivals arrivals) {
        if (!(recipe.task() instanceof RowTask dataset)) {
            throw new IllegalArgumentException("Invalid task: %s (must have rows)".formatted(recipe.task()));
        }
        return new Snapshot(spark, dataset, model, Needs.of(recipe))
                .write(folder, arrivals)
                .counts()
                .getOrDefault(Fate.TRAIN, 0L);
    }

    /** Whether a whole snapshot lies in a folder. */
    public static boolean areAt(Storage storage, Path folder) {
        return SnapshotManifest.read(storage, folder).isPresent();
    }
}
