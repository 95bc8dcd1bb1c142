package org.waggle.driver.run.evaluation;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.Records;
import org.waggle.common.data.Split;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.driver.dataset.Datasets;
import org.waggle.driver.dataset.scan.ScanProgress;
import org.waggle.driver.dataset.snapshot.Snapshot;
import org.waggle.driver.dataset.snapshot.SnapshotManifest;
import org.waggle.driver.dataset.snapshot.SnapshotTask;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.dataset.validation.RowStatus;
import org.waggle.driver.dataset.validation.ValidatedRows;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.HeldOut;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.prompt.task.Table;

/**
 * Chooses the rows to evaluate if the user has named no held-out split. Those are the data's own held-out rows, else
 * those that the model's run held out of the same data, and otherwise all.
 *
 * @param trained how the model's run split its data, by the folder of each snapshot; empty if it has no run
 */
public record UnseenRows(Map<Path, HeldOut> trained) {
    /** Snapshots are sorted by hash, so the first rows of the same data are the same, however it was read. */
    private static final int COMPARED = 1000;

    /** Returns the choice for a model that a run has trained. Its recipe may name classes that are missing here. */
    public static UnseenRows of(Storage storage, RunFolder run) {
        YamlNode recipe = RecipeReader.parsed(Storage.shown(run.recipe()), run.readPublicRecipe(storage));
        Map<Path, HeldOut> trained = new LinkedHashMap<>();
        splitOf(recipe).ifPresent(split -> trained.put(run.data(), split));
        for (YamlNode phase : YamlPath.items(recipe, "phases")) {
            splitOf(phase).ifPresent(split -> trained.put(run.dataOfPhase(YamlPath.text(phase, "name")), split));
        }
        return new UnseenRows(trained);
    }

    /** Returns the rule by which a recipe or a phase has split its task's rows; empty if it had other held-out data. */
    private static Optional<HeldOut> splitOf(YamlNode owner) {
        String path = "task.held-out";
        return switch (YamlPath.text(owner, path) + YamlPath.text(owner, path + ".type")) {
            case "marked" -> Optional.of(new HeldOut.Marked());
            case "share" -> Optional.of(new HeldOut.Share(Double.parseDouble(YamlPath.text(owner, path + ".share"))));
            case "count" -> Optional.of(new HeldOut.Count(Integer.parseInt(YamlPath.text(owner, path + ".count"))));
            default -> Optional.empty();
        };
    }

    /** As {@link Datasets#opened}. If all rows are to be evaluated, none is held out. */
    Recipe opened(JavaSparkContext spark, Recipe recipe, ModelSpec model, Path folder, Log log) {
        Recipe chosen = Datasets.snapshot(spark, recipe.task(), model, RequiredColumns.of(recipe))
                .filter(snapshot -> snapshot.settings().heldOut().splitsTrainingData())
                .flatMap(snapshot -> ofRun(snapshot, folder, log))
                .map(rows -> recipe.withTask(DerivedTask.withSource(recipe.task(), rows)))
                .orElse(recipe);
        return Datasets.opened(spark, chosen, model, folder, log);
    }

    /** Writes the snapshot without a random share, or else returns the task that splits it as the run did. */
    private Optional<RowTask> ofRun(Snapshot usual, Path folder, Log log) {
        JavaSparkContext spark = usual.spark();
        RowTask task = usual.settings();
        Snapshot unsplit = Records.with(usual, "split", usual.split().at(0));
        SnapshotManifest written = ScanProgress.shown(
                spark, "preparing " + Table.described(task.path()), log, () -> unsplit.write(folder));
        if (written.counts().containsKey(RowStatus.HELD_OUT)) {
            return Optional.empty();
        }
        Optional<HeldOut> ofRun = trained.entrySet().stream()
                .filter(data -> areManyAmong(questions(spark, task, data.getKey()), questions(spark, task, folder)))
                .map(Map.Entry::getValue)
                .findFirst();
        ofRun.ifPresent(any -> HadoopSettings.storage(spark).delete(folder));
        return ofRun.map(split -> (RowTask) Records.with((Record) task, "held-out", split));
    }

    /** A test set may share a few prompts with the training data, and the same data may have grown since. */
    private static boolean areManyAmong(Set<String> some, Set<String> others) {
        return some.stream().filter(others::contains).count() * 4 > some.size();
    }

    /** Returns the fingerprints of a snapshot's first training prompts; none if the snapshot is gone. */
    private static Set<String> questions(JavaSparkContext spark, RowTask task, Path folder) {
        SerializableStorage storage = new SerializableStorage(HadoopSettings.of(spark));
        return SnapshotManifest.read(HadoopSettings.storage(spark), folder).stream()
                .map(manifest -> new SnapshotTask(task, storage, folder.toString(), manifest))
                .flatMap(rows -> IntStream.range(0, rows.files(Split.TRAIN))
                        .boxed()
                        .flatMap(file -> rows.problems(Split.TRAIN, file).limit(COMPARED))
                        .limit(COMPARED))
                .map(problem -> ValidatedRows.question(problem).name())
                .collect(Collectors.toSet());
    }
}
