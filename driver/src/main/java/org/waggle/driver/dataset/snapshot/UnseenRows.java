package org.waggle.driver.dataset.snapshot;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.function.FilterFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.driver.dataset.validation.QuestionSet;
import org.waggle.driver.dataset.validation.Questions;
import org.waggle.driver.dataset.validation.RowStatus;
import org.waggle.driver.dataset.validation.ValidatedRows;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.files.DriverFiles;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.prompt.task.HeldOut;
import org.waggle.executor.prompt.task.Packing;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.prompt.task.Table;

/**
 * Keeps the questions that models have trained on out of the rows that test them.
 *
 * @param models their sources, for {@link RunLineage}
 */
public record UnseenRows(List<String> models) {
    /** Returns what the models' runs have trained on, for {@link Questions#shared}; empty if they have no runs. */
    public Optional<Dataset<Row>> trained(SparkSession spark) {
        List<String> files = new RunLineage(HadoopSettings.storage(spark))
                .snapshots(models).stream()
                        .map(DriverFiles.of(spark)::readable)
                        .flatMap(data -> files(spark, data, Split.TRAIN).stream())
                        .toList();
        return files.isEmpty() ? Optional.empty() : Optional.of(asked(spark, files));
    }

    /** Returns what the problems in some files of snapshots ask. */
    static Dataset<Row> asked(SparkSession spark, List<String> files) {
        return Questions.askedBy(
                PreviousHeldOut.rows(spark, files, 1),
                row -> List.of(ValidatedRows.problem(row)).iterator());
    }

    /**
     * Writes a snapshot to train on. Unless the user has stated the split, it holds out no question that the models
     * have learned. A table whose share is less than a row may then hold out nothing.
     */
    public SnapshotManifest writeToTrain(Snapshot snapshot, Path folder) {
        SnapshotManifest usual = snapshot.write(folder);
        RowTask settings = snapshot.settings();
        if (!(settings.heldOut() instanceof HeldOut.Marked
                && settings.preprocessing() instanceof Preprocessing.Standard
                && settings.preprocessing().packingOf(Split.HELD_OUT) == Packing.NONE
                && snapshot.model() != null
                && snapshot.model().shape() instanceof TextShape
                && holdsOutRows(usual))) {
            return usual;
        }
        SnapshotManifest written = withoutSeen(snapshot, folder, Split.HELD_OUT).orElse(usual);
        if (!holdsOutRows(written)
                && written.counts().getOrDefault(RowStatus.TRAIN, 0L)
                                * snapshot.split().cutoff()
                        >= 1) {
            snapshot.storage().delete(folder);
            throw RunException.input(
                    "Cannot hold out rows of %s: the initial model was trained on their questions (give held-out data, or %s)",
                    Table.described(settings.path()), Term.SET_ADVICE.of("task.held-out=0"));
        }
        return written;
    }

    /**
     * Writes a snapshot to evaluate on the data's own held-out rows, else on all, without those that the models have
     * learned. If all rows are to be evaluated, none is held out. A run's rule is not applied again: it may choose
     * other rows in another release, or in data that have grown.
     */
    public SnapshotManifest writeToEvaluate(Snapshot snapshot, Path folder) {
        Snapshot unhashed = snapshot.splitBy(snapshot.split().at(0));
        SnapshotManifest usual = unhashed.write(folder);
        Optional<SnapshotManifest> rewritten = holdsOutRows(usual)
                ? withoutSeen(unhashed, folder, Split.HELD_OUT)
                : withoutSeen(snapshot.splitBy(snapshot.split().at(1)), folder, Split.TRAIN);
        if (rewritten.isPresent() && !holdsOutRows(rewritten.get())) {
            throw RunException.input(
                    "Cannot choose the rows of %s to evaluate: the model was trained on all of them (give other data, or %s)",
                    Table.described(snapshot.settings().path()), Term.SET_ADVICE.of("task.held-out=0"));
        }
        return rewritten.orElse(usual);
    }

    /** Writes a folder's snapshot again if the models have learned one of the rows in its {@code tested} split. */
    private Optional<SnapshotManifest> withoutSeen(Snapshot snapshot, Path folder, Split tested) {
        SparkSession spark = snapshot.session();
        List<String> files = files(spark, folder, tested);
        Optional<Dataset<Row>> trained = files.isEmpty() ? Optional.empty() : trained(spark);
        if (trained.isEmpty()) {
            return Optional.empty();
        }
        List<String> all = Stream.of(Split.values())
                .flatMap(split -> files(spark, folder, split).stream())
                .toList();
        QuestionSet seen = Questions.shared(asked(spark, all), trained.get());
        FilterFunction<Row> isSeen = row -> seen.contains(ValidatedRows.problem(row));
        if (PreviousHeldOut.rows(spark, files, 1).filter(isSeen).isEmpty()) {
            return Optional.empty();
        }
        snapshot.storage().delete(folder);
        return Optional.of(snapshot.splitBy(snapshot.split().without(seen)).write(folder));
    }

    private static List<String> files(SparkSession spark, Path snapshot, Split split) {
        return PreviousHeldOut.files(HadoopSettings.storage(spark), snapshot, split);
    }

    private static boolean holdsOutRows(SnapshotManifest manifest) {
        return manifest.counts().containsKey(RowStatus.HELD_OUT);
    }
}
