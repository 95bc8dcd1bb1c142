package org.waggle.driver.dataset;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.incremental.DataIncrement;
import org.waggle.driver.dataset.scan.ScanProgress;
import org.waggle.driver.dataset.snapshot.DataCounts;
import org.waggle.driver.dataset.snapshot.DropWarnings;
import org.waggle.driver.dataset.snapshot.RowSample;
import org.waggle.driver.dataset.snapshot.SampleSnapshot;
import org.waggle.driver.dataset.snapshot.SeriesSnapshot;
import org.waggle.driver.dataset.snapshot.Snapshot;
import org.waggle.driver.dataset.snapshot.SnapshotManifest;
import org.waggle.driver.dataset.snapshot.SnapshotTask;
import org.waggle.driver.dataset.snapshot.UnseenRows;
import org.waggle.driver.dataset.validation.DataRules;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.dataset.validation.RequiredColumns.Sibling;
import org.waggle.driver.dataset.validation.RowStatus;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.files.DriverFiles;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.HeldOut;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.prompt.task.Query;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.prompt.task.Table;
import org.waggle.executor.prompt.task.Unpaired;

/** Opens the datasets of recipes by snapshotting their rows. Recipes without a dataset are left unchanged. */
public final class Datasets {
    /** If there are such rows but no examples, a length limit may be the cause. */
    private static final Set<RowStatus> LIMITED = Set.of(RowStatus.TOO_LONG, RowStatus.UNTRAINED, RowStatus.TRAIN);

    private Datasets() {}

    /**
     * Returns the recipe with its task reading from a dataset snapshot.
     *
     * @param model the model whose tokenizer measures lengths
     * @param folder the snapshot folder, which is written unless it holds a complete snapshot. A started run therefore
     *     never rereads its source files, even after an upgrade that would parse them differently.
     * @param log receives a summary of the kept and dropped rows, warnings about the data, and the progress of a long
     *     read
     * @throws RunException if the data is unusable, or the recipe needs more data than there is
     */
    public static Recipe opened(JavaSparkContext spark, Recipe recipe, ModelSpec model, Path folder, Log log) {
        if (!(DerivedTask.source(recipe.task()) instanceof RowTask)) {
            return recipe;
        }
        Recipe opened = recipe.withTask(opened(spark, recipe.task(), model, RequiredColumns.of(recipe), folder, log));
        if (!opened.contradictions().isEmpty()) {
            throw new RunException(FailureKind.INPUT, String.join("\n", opened.contradictions()));
        }
        return opened;
    }

    /**
     * Returns the task, changed to read from a dataset snapshot.
     *
     * @param model the model whose tokenizer measures lengths, or null to skip length checks
     * @param required the requirements that rows must meet
     * @param folder the snapshot folder, which is written unless it holds a complete snapshot
     * @param log receives a summary of the kept and dropped rows, warnings about the data, and the progress of a long
     *     read
     * @throws RunException if the data is unusable
     */
    public static Task opened(
            JavaSparkContext spark,
            Task task,
            @Nullable ModelSpec model,
            RequiredColumns required,
            Path folder,
            Log log) {
        return snapshot(spark, task, model, required)
                .map(snapshot -> DerivedTask.withSource(task, opened(snapshot, folder, log)))
                .orElse(task);
    }

    private static SnapshotTask opened(Snapshot snapshot, Path folder, Log log) {
        JavaSparkContext spark = snapshot.spark();
        RowTask settings = snapshot.settings();
        SnapshotManifest manifest = SnapshotManifest.read(HadoopSettings.storage(spark), folder)
                .orElseGet(() -> written(snapshot, folder, log));
        if (!manifest.hasTrainingExamples()) {
            throw RunException.input(
                    "Cannot train on %s: no usable rows remain (%s)%s%s",
                    Table.described(settings.path()),
                    DataCounts.of(manifest),
                    settings.heldOut() instanceof HeldOut.Count
                                    && manifest.counts().containsKey(RowStatus.HELD_OUT)
                            ? "; lower task.held-out"
                            : "",
                    Stream.concat(
                                    Stream.ofNullable(snapshot.model())
                                            .filter(any -> !Collections.disjoint(
                                                    manifest.counts().keySet(), LIMITED))
                                            .map(spec -> SnapshotManifest.LENGTH_LIMITS
                                                    + DataRules.of(settings, snapshot.required(), spec)
                                                            .lengthLimits()),
                                    new DropWarnings(settings, manifest.counts(), Optional.empty())
                                            .all().stream().map(Warning::message))
                            .map("; "::concat)
                            .collect(Collectors.joining()));
        }
        log.accept("data: " + DataCounts.of(manifest));
        manifest.summary().forEach(line -> log.accept("  " + Term.plain(line)));
        manifest.warnings().forEach(log::warn);
        return new SnapshotTask(
                settings, new SerializableStorage(HadoopSettings.of(spark)), folder.toString(), manifest);
    }

    /**
     * Restricts a recipe whose datasets are open to the rows that a phase trains on: SFT skips completions that are
     * labelled as bad, and a phase that needs single completions takes pairs apart.
     */
    public static Recipe forPhase(Recipe recipe, PhaseRecipe phase) {
        if (Collections.disjoint(phase.signals(), Set.of(TrainingSignal.DEMONSTRATIONS, TrainingSignal.FEEDBACK))) {
            return recipe;
        }
        Recipe filtered = recipe.withTask(forPhase(recipe.task(), phase));
        for (String node : recipe.nodes().keySet()) {
            filtered = filtered.withNodeTask(node, forPhase(recipe.node(node).task(), phase));
        }
        return filtered;
    }

    /** Restricts a task whose dataset is open to the rows that a phase trains on. */
    public static Task forPhase(Task task, PhaseRecipe phase) {
        if (phase.signals().contains(TrainingSignal.FEEDBACK)
                && TrainingSignal.FEEDBACK.readFrom(task) == TrainingSignal.PREFERENCES) {
            return new Unpaired(task);
        }
        return phase.signals().contains(TrainingSignal.DEMONSTRATIONS)
                        && DerivedTask.source(task) instanceof SnapshotTask rows
                ? DerivedTask.withSource(task, rows.withoutNegatives())
                : task;
    }

    /**
     * Returns the writer of a task's dataset; empty if it has none. The parameters are those of {@link #opened}.
     *
     * @throws RunException if the model does not support the task's preprocessing
     */
    public static Optional<Snapshot> snapshot(
            JavaSparkContext spark, Task task, @Nullable ModelSpec model, RequiredColumns required) {
        if (!(DerivedTask.source(task) instanceof RowTask settings)) {
            return Optional.empty();
        }
        RequiredColumns ofRows = task instanceof DerivedTask derived ? required.of(derived) : required;
        if (model != null) {
            DataRules.of(settings, ofRows, model).requirePreprocessing(task);
        }
        return Optional.of(new Snapshot(spark, settings, model, ofRows));
    }

    private static SnapshotManifest written(Snapshot snapshot, Path folder, Log log) {
        HadoopSettings.storage(snapshot.spark()).delete(folder);
        UnseenRows rows = new UnseenRows(snapshot.required().consumers().starts());
        return amongSiblings(snapshot, log, (other, scratch) -> {}, own -> rows.writeToTrain(own, folder));
    }

    /**
     * Prepares a dataset while its siblings are open. One whose split is taken from its training data, and is not
     * stored yet, is snapshotted into a temporary folder, since two datasets need each other's held-out rows.
     *
     * @param before may write that snapshot in another way
     */
    private static <T> T amongSiblings(
            Snapshot snapshot, Log log, BiConsumer<Snapshot, Path> before, Function<Snapshot, T> work) {
        List<Sibling> unopened = snapshot.required().siblings().stream()
                .filter(sibling -> mayLeak(snapshot.settings(), DerivedTask.source(sibling.task())))
                .toList();
        if (unopened.isEmpty()) {
            return preparing(snapshot, List.of(), log, work);
        }
        JavaSparkContext spark = snapshot.spark();
        try (TemporaryData scratch = new TemporaryData(spark)) {
            List<Sibling> opened = new ArrayList<>();
            for (Sibling sibling : unopened) {
                try {
                    Snapshot other = snapshot(spark, sibling.task(), snapshot.model(), sibling.required())
                            .orElseThrow();
                    Path folder = new Path(scratch.folder(), "sibling-" + unopened.indexOf(sibling));
                    if (!sibling.stored().isEmpty()
                            && areAt(HadoopSettings.storage(spark), new Path(sibling.stored()))) {
                        folder = new DriverFiles(spark).readable(new Path(sibling.stored()));
                    } else if (other.settings().heldOut().splitsTrainingData()) {
                        before.accept(other, folder);
                    } else {
                        opened.add(sibling.with(other.settings()));
                        continue;
                    }
                    opened.add(sibling.with(opened(other, folder, log.progressOnly())));
                } catch (RunException e) {
                    // Its own phase reports unusable data, and a begun run continues although they are gone.
                    if (e.kind() != FailureKind.INPUT) {
                        throw e;
                    }
                }
            }
            return preparing(snapshot, opened, log, work);
        }
    }

    /** A query has no rows yet. Equal settings hold out the same rows, unless those are counted among the usable. */
    private static boolean mayLeak(RowTask own, Task sibling) {
        return own.preprocessing() instanceof Preprocessing.Standard
                && sibling instanceof RowTask other
                && !(other instanceof Query)
                && !other.heldOut().equals(new HeldOut.Share(0))
                && (!other.equals(own) || other.heldOut() instanceof HeldOut.Count);
    }

    /** Snapshots a dataset to evaluate on. {@link #opened} then reuses that. */
    public static void unseen(Snapshot snapshot, Path folder, UnseenRows.Choice rows, Log log) {
        preparing(snapshot, List.of(), log, own -> rows.write(own, folder));
    }

    private static <T> T preparing(Snapshot snapshot, List<Sibling> siblings, Log log, Function<Snapshot, T> work) {
        RowTask settings = snapshot.settings();
        Snapshot own = new Snapshot(
                snapshot.spark(),
                settings,
                snapshot.model(),
                snapshot.required().among(siblings));
        return ScanProgress.shown(
                own.spark(), "preparing " + Table.described(settings.path()), log, () -> work.apply(own));
    }

    /**
     * Snapshots a random sample of a task's dataset if that is large, and else all rows. {@link #opened} then reuses
     * that snapshot.
     *
     * @param folder a new folder
     * @throws RunException if the data is unusable
     */
    public static RowSample sampled(Snapshot whole, Path folder, Log log) {
        return amongSiblings(
                whole,
                log,
                (other, scratch) -> sampled(other, scratch, log.progressOnly()),
                own -> new SampleSnapshot(own).write(folder, log));
    }

    /**
     * Snapshots the newly arrived data for one run of a series. {@link #opened} then reuses that snapshot.
     *
     * @param recipe a recipe whose task is a dataset
     * @param model the model whose tokenizer measures lengths
     * @param folder the snapshot folder, which is overwritten
     * @param log receives the progress, if this takes long
     * @return the number of new training problems, possibly 0
     * @throws RunException if the data is unusable
     */
    public static long arrived(
            JavaSparkContext spark, Recipe recipe, ModelSpec model, Path folder, DataIncrement increment, Log log) {
        if (!(recipe.task() instanceof RowTask dataset)) {
            throw new IllegalArgumentException("Invalid task: %s (must have rows)".formatted(recipe.task()));
        }
        Snapshot snapshot = new Snapshot(spark, dataset, model, RequiredColumns.of(recipe));
        return amongSiblings(
                snapshot, log, (other, scratch) -> {}, own -> new SeriesSnapshot(own, increment).write(folder));
    }

    /** Returns whether the folder holds a complete snapshot. */
    public static boolean areAt(Storage storage, Path folder) {
        return SnapshotManifest.read(storage, folder).isPresent();
    }
}
