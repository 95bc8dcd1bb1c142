package org.waggle.driver.run.evaluation;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Dataset;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.driver.dataset.Datasets;
import org.waggle.driver.dataset.scan.ScanProgress;
import org.waggle.driver.dataset.snapshot.Snapshot;
import org.waggle.driver.dataset.snapshot.SnapshotManifest;
import org.waggle.driver.dataset.snapshot.StoredQuestions;
import org.waggle.driver.dataset.validation.QuestionSet;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.dataset.validation.RowSplit;
import org.waggle.driver.dataset.validation.RowStatus;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.files.DriverFiles;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.prompt.task.Table;

/**
 * Chooses the rows to evaluate if the user has named no held-out split. Those are the data's own held-out rows, else
 * all whose prompt the model's run has not trained on.
 *
 * @param trained the snapshots of the model's run; empty if it has no run
 */
public record UnseenRows(List<Path> trained) {
    /** Returns the choice for a model that a run has trained. */
    public static UnseenRows of(Storage storage, RunFolder run) {
        Stream<Path> ofPhases = storage.list(run.dataOfPhases()).stream().map(FileStatus::getPath);
        return new UnseenRows(Stream.concat(Stream.of(run.data()), ofPhases).toList());
    }

    /** As {@link Datasets#opened}. If all rows are to be evaluated, none is held out. */
    Recipe opened(JavaSparkContext spark, Recipe recipe, ModelSpec model, Path folder, Log log) {
        Datasets.snapshot(spark, recipe.task(), model, RequiredColumns.of(recipe))
                .filter(snapshot -> snapshot.settings().heldOut().splitsTrainingData())
                .ifPresent(snapshot -> write(snapshot, folder, log));
        return Datasets.opened(spark, recipe, model, folder, log);
    }

    /**
     * Writes the snapshot without a random share, or else holds out what the run has not trained on. The run's rule is
     * not applied again: it may choose other rows in another release, or in data that have grown.
     */
    private void write(Snapshot usual, Path folder, Log log) {
        if (holdsOutRows(usual.splitBy(usual.split().at(0)), folder, log)) {
            return;
        }
        DriverFiles files = new DriverFiles(usual.spark());
        Dataset<Double> present = new StoredQuestions(usual, folder).of(Split.TRAIN);
        Optional<Dataset<Double>> seen = trained.stream()
                .filter(data -> SnapshotManifest.read(HadoopSettings.storage(usual.spark()), data)
                        .isPresent())
                .map(data -> new StoredQuestions(usual, files.readable(data)).of(Split.TRAIN))
                .reduce(Dataset::union);
        if (seen.isEmpty() || present.intersect(seen.get()).isEmpty()) {
            return;
        }
        QuestionSet unseen = QuestionSet.of(usual.spark(), present.except(seen.get()));
        HadoopSettings.storage(usual.spark()).delete(folder);
        if (!holdsOutRows(usual.splitBy(RowSplit.of(unseen)), folder, log)) {
            throw RunException.input(
                    "Cannot choose the rows of %s to evaluate: the model was trained on all of them (give other data, or %s)",
                    Table.described(usual.settings().path()), Term.SET_ADVICE.of("task.held-out=0"));
        }
    }

    /** Writes a snapshot, and returns whether it has held-out rows. */
    private static boolean holdsOutRows(Snapshot snapshot, Path folder, Log log) {
        String title = "preparing " + Table.described(snapshot.settings().path());
        return ScanProgress.shown(snapshot.spark(), title, log, () -> snapshot.write(folder))
                .counts()
                .containsKey(RowStatus.HELD_OUT);
    }
}
