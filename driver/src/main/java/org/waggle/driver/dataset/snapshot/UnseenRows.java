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
import org.waggle.driver.dataset.validation.RowSplit;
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
    /** One of the ways to write a snapshot to evaluate on. */
    public interface Choice {
        /** Writes the snapshot into a new folder. */
        SnapshotManifest write(Snapshot snapshot, Path folder);
    }

    /** Returns what the models' runs have trained on, for {@link Questions#shared}; empty if they have no runs. */
    public Optional<Dataset<Row>> trained(SparkSession spark) {
        return stored(spark, lineage(spark), Split.TRAIN);
    }

    private List<Path> lineage(SparkSession spark) {
        return new RunLineage(HadoopSettings.storage(spark))
                .snapshots(models).stream().map(DriverFiles.of(spark)::readable).toList();
    }

    private static Optional<Dataset<Row>> stored(SparkSession spark, List<Path> lineage, Split split) {
        List<String> files = lineage.stream()
                .flatMap(data -> Stream.concat(
                        files(spark, data, split).stream(),
                        split == Split.TRAIN
                                ? SplitFiles.unpacked(HadoopSettings.storage(spark), data)
                                : Stream.empty()))
                .toList();
        return files.isEmpty() ? Optional.empty() : Optional.of(asked(spark, files));
    }

    /** Returns what the problems in some files of snapshots ask. */
    private static Dataset<Row> asked(SparkSession spark, List<String> files) {
        return asked(StoredProblems.rows(spark, files));
    }

    private static Dataset<Row> asked(Dataset<Row> rows) {
        return Questions.askedBy(
                rows, row -> List.of(ValidatedRows.problem(row)).iterator());
    }

    /**
     * Writes a snapshot to train on. Unless the user has stated the split, it holds out no question that the models
     * have learned, and hashes do not select all new ones. A table whose share is less than a row, or with very few new
     * questions, may then hold out nothing.
     */
    public SnapshotManifest writeToTrain(Snapshot snapshot, Path folder) {
        SnapshotManifest usual = snapshot.write(folder);
        List<Path> lineage = hasDefaultSplit(snapshot) ? lineage(snapshot.session()) : List.of();
        Optional<Dataset<Row>> trained = stored(snapshot.session(), lineage, Split.TRAIN);
        SnapshotManifest written = trained.flatMap(learned -> seen(snapshot, folder, Split.HELD_OUT, learned))
                .map(seen -> withoutLearned(snapshot, folder, seen))
                .orElse(usual);
        return trained.filter(any -> snapshot.split().cutoff() > 0 && holdsOutRows(written))
                .flatMap(learned -> withNewQuestions(snapshot, folder, lineage, learned))
                .orElse(written);
    }

    private static SnapshotManifest withoutLearned(Snapshot snapshot, Path folder, QuestionSet seen) {
        SnapshotManifest written = rewritten(snapshot, folder, snapshot.split().without(seen));
        if (!holdsOutRows(written)
                && written.counts().getOrDefault(RowStatus.TRAIN, 0L) * Split.HELD_OUT_SHARE >= 1
                && (written.counts().containsKey(RowStatus.TEST) || unseen(snapshot, folder, seen) == 0)) {
            snapshot.storage().delete(folder);
            throw RunException.input(
                    "Cannot hold out rows of %s: the initial model was trained on their questions (give held-out data, or %s)",
                    Table.described(snapshot.settings().path()), Term.SET_ADVICE.of("task.held-out=0"));
        }
        return written;
    }

    /**
     * Writes the rows again, to train on the new questions, if hashes have held out all of them. A question that the
     * models' runs have held out is not new, so a run that continues on the same table keeps their split.
     */
    private static Optional<SnapshotManifest> withNewQuestions(
            Snapshot snapshot, Path folder, List<Path> lineage, Dataset<Row> trained) {
        SparkSession spark = snapshot.session();
        Dataset<Row> heldOut = StoredProblems.rows(spark, files(spark, folder, Split.HELD_OUT));
        Dataset<Row> added = stored(spark, lineage, Split.HELD_OUT)
                .map(before -> without(heldOut, Questions.shared(asked(heldOut), before)))
                .orElse(heldOut);
        if (added.isEmpty()
                || !hasLearnedAll(spark, folder, Split.TRAIN, trained)
                || !ReservedQuestions.marked(snapshot).isEmpty()) {
            return Optional.empty();
        }
        QuestionSet toTrain = Questions.shared(asked(spark, files(spark, folder)), trained.union(asked(added)));
        return Optional.of(rewritten(snapshot, folder, snapshot.split().without(toTrain)));
    }

    /** Returns whether {@link #writeToTrain} would keep none of the rows that a folder's snapshot holds out. */
    boolean rejectsHeldOut(Snapshot snapshot, Path folder) {
        return hasDefaultSplit(snapshot)
                && trained(snapshot.session())
                        .filter(trained -> hasLearnedAll(snapshot.session(), folder, Split.HELD_OUT, trained))
                        .isPresent();
    }

    private static boolean hasLearnedAll(SparkSession spark, Path folder, Split split, Dataset<Row> trained) {
        List<String> files = files(spark, folder, split);
        return !files.isEmpty() && Questions.areAllShared(asked(spark, files), trained);
    }

    /**
     * Writes a snapshot to evaluate on the split that a recipe takes from its task. If the models have learned one of
     * those rows, about as many are held out of the others.
     */
    public SnapshotManifest writeAsRecipe(Snapshot snapshot, Path folder) {
        SnapshotManifest usual =
                new UnseenRows(snapshot.required().consumers().starts()).writeToTrain(snapshot, folder);
        boolean isHashed = snapshot.settings().heldOut().splitsByHash() && storesQuestions(snapshot);
        Optional<QuestionSet> seen =
                isHashed || hasDefaultSplit(snapshot) ? seen(snapshot, folder, Split.HELD_OUT) : Optional.empty();
        if (seen.isEmpty()) {
            return usual;
        }
        long all = usual.parts().stream().mapToLong(SnapshotManifest.Part::rows).sum();
        double share = snapshot.split().cutoff() * all / Math.max(1, unseen(snapshot, folder, seen.get()));
        RowSplit split = snapshot.split().at(Math.min(1, share)).without(seen.get());
        return withRowsToEvaluate(snapshot, rewritten(snapshot, folder, split));
    }

    /**
     * Writes a snapshot to evaluate on the data's own held-out rows, else on all, without those that the models have
     * learned. If all rows are to be evaluated, none is held out. A run's rule is not applied again: it may choose
     * other rows in another release, or in data that have grown.
     */
    public SnapshotManifest writeToEvaluate(Snapshot snapshot, Path folder) {
        Snapshot unhashed = snapshot.splitBy(snapshot.split().at(0));
        SnapshotManifest usual = unhashed.write(folder);
        RowSplit split = unhashed.split().at(holdsOutRows(usual) ? 0 : 1);
        return seen(snapshot, folder, holdsOutRows(usual) ? Split.HELD_OUT : Split.TRAIN)
                .map(seen -> withRowsToEvaluate(snapshot, rewritten(snapshot, folder, split.without(seen))))
                .orElse(usual);
    }

    private static SnapshotManifest withRowsToEvaluate(Snapshot snapshot, SnapshotManifest written) {
        if (!holdsOutRows(written)) {
            throw RunException.input(
                    "Cannot choose the rows of %s to evaluate: the model was trained on all of them (give other data, or %s)",
                    Table.described(snapshot.settings().path()), Term.SET_ADVICE.of("task.held-out=0"));
        }
        return written;
    }

    /** By default, a folder with a held-out split is named as its own held-out data, and so is a DatasetDict. */
    private static boolean hasDefaultSplit(Snapshot snapshot) {
        RowTask task = snapshot.settings();
        boolean isOfFolder =
                task.heldOut() instanceof HeldOut.Files files && files.path().equals(task.path());
        boolean isOfDict = task.heldOut() instanceof HeldOut.Rows rows && Table.isSplitOfDict(rows.name());
        return (isOfFolder || isOfDict || task.heldOut() instanceof HeldOut.Marked) && storesQuestions(snapshot);
    }

    private static boolean storesQuestions(Snapshot snapshot) {
        Preprocessing preprocessing = snapshot.settings().preprocessing();
        return preprocessing instanceof Preprocessing.Standard
                && preprocessing.packingOf(Split.HELD_OUT) == Packing.NONE
                && snapshot.model() != null
                && snapshot.model().shape() instanceof TextShape;
    }

    /** Returns the rows of a folder's snapshot that the models have learned, if one is in its {@code tested} split. */
    private Optional<QuestionSet> seen(Snapshot snapshot, Path folder, Split tested) {
        return trained(snapshot.session()).flatMap(trained -> seen(snapshot, folder, tested, trained));
    }

    private static Optional<QuestionSet> seen(Snapshot snapshot, Path folder, Split tested, Dataset<Row> trained) {
        SparkSession spark = snapshot.session();
        List<String> files = files(spark, folder, tested);
        return files.isEmpty()
                ? Optional.empty()
                : Questions.sharedIfAny(asked(spark, files), asked(spark, files(spark, folder)), trained);
    }

    /** Counts the other rows of a folder's snapshot. */
    private static long unseen(Snapshot snapshot, Path folder, QuestionSet seen) {
        SparkSession spark = snapshot.session();
        return without(StoredProblems.rows(spark, files(spark, folder)), seen).count();
    }

    private static Dataset<Row> without(Dataset<Row> rows, QuestionSet known) {
        FilterFunction<Row> isNew = row -> !known.contains(ValidatedRows.problem(row));
        return rows.filter(isNew);
    }

    private static SnapshotManifest rewritten(Snapshot snapshot, Path folder, RowSplit split) {
        snapshot.storage().delete(folder);
        return snapshot.splitBy(split).write(folder);
    }

    private static List<String> files(SparkSession spark, Path snapshot) {
        return Stream.of(Split.values())
                .flatMap(split -> files(spark, snapshot, split).stream())
                .toList();
    }

    private static List<String> files(SparkSession spark, Path snapshot, Split split) {
        return StoredProblems.files(HadoopSettings.storage(spark), snapshot, split);
    }

    private static boolean holdsOutRows(SnapshotManifest manifest) {
        return manifest.counts().containsKey(RowStatus.HELD_OUT);
    }
}
