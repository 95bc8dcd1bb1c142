package org.waggle.driver.dataset.snapshot;

import static org.apache.spark.sql.functions.col;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.function.FilterFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Split;
import org.waggle.common.storage.LiteralPaths;
import org.waggle.driver.dataset.incremental.DataIncrement;
import org.waggle.driver.dataset.incremental.RowValue;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.RowChoice;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.dataset.validation.RowStatus;
import org.waggle.driver.dataset.validation.RowValidator;
import org.waggle.driver.dataset.validation.ValidatedRows;
import org.waggle.driver.spark.files.CountedParquet;

/**
 * The rows that a run of a series adds to its new ones: some to train on again, and all that ask what an earlier run
 * held out. Both come from the data as they are now, so a deleted row is gone, and a corrected one has its new label.
 *
 * @param first the writer before it has looked at any marks or counted any prompts
 * @param drawn the earlier rows to train on, unless they are held out
 * @param heldOut the ids of the problems that earlier runs have held out; empty if the held-out data are separate
 */
record EarlierRows(Snapshot first, DataOrigin drawn, Optional<Dataset<String>> heldOut) {
    private static final String IDS = "earlier-ids";

    /** Stores the ids in a run's snapshot folder, so that a row stays held out although a run misses it. */
    static EarlierRows storedIn(Path folder, Snapshot snapshot, DataIncrement.Earlier rows) {
        if (!snapshot.settings().heldOut().splitsTrainingData()) {
            return new EarlierRows(snapshot, rows.replayed(), Optional.empty());
        }
        List<String> files = StoredProblems.files(snapshot.storage(), rows.snapshot(), Split.HELD_OUT);
        Dataset<Row> ids = StoredProblems.rows(snapshot.session(), files).select(ValidatedRows.ID);
        if (snapshot.storage().exists(new Path(rows.snapshot(), IDS))) {
            ids = ids.union(ids(snapshot, rows.snapshot()).toDF());
        }
        new CountedParquet(snapshot.storage(), new Path(folder, IDS)).write(ids.distinct());
        return new EarlierRows(snapshot, rows.replayed(), Optional.of(ids(snapshot, folder)));
    }

    private static Dataset<String> ids(Snapshot snapshot, Path folder) {
        return snapshot.session()
                .read()
                .schema(ValidatedRows.ID + " string")
                .parquet(LiteralPaths.glob(new Path(folder, IDS)))
                .as(Encoders.STRING());
    }

    /** Returns some rows without those that ask what an earlier run held out. */
    DataOrigin withoutHeldOut(DataOrigin rows) {
        return heldOut.map(ids -> chosen(rows, source -> id(source, rows).notAmong(source, ids)))
                .orElse(rows);
    }

    /** Returns these rows as {@link ValidatedRows}. */
    Dataset<Row> validated(Snapshot snapshot, int buckets) {
        Dataset<Row> replayed = replayed(snapshot, buckets);
        return stillHeldOut()
                .map(rows -> replayed.union(snapshot.validatedRows(rows, true, buckets)))
                .orElse(replayed);
    }

    /** Counts the rows to train on again. */
    long countReplayed() {
        return replayed(first.splitBy(first.split()), 1)
                .where(col(ValidatedRows.STATUS).equalTo(RowStatus.TRAIN.name()))
                .count();
    }

    /** Counts the earlier held-out questions that the data still have. */
    long countHeldOut() {
        return stillHeldOut()
                .map(rows -> {
                    Source source = first.source(rows, true);
                    return id(source, rows)
                            .addedTo(source)
                            .select(RowValue.COLUMN)
                            .distinct()
                            .count();
                })
                .orElse(0L);
    }

    /** Returns whether any row of the whole data has no mark of a validation or test row. */
    boolean hasUnmarked() {
        Source source = first.source(drawn.only(RowChoice.ALL), true);
        RowValidator validator = first.validator(source, drawn, true, 1);
        FilterFunction<Row> isUnmarked = row -> validator.problem(row).isPresent()
                && validator.askedIfMarked(row).isEmpty();
        return !source.rows().filter(isUnmarked).isEmpty();
    }

    /** A row that was trained on is never held out, even if the split has changed. */
    private Dataset<Row> replayed(Snapshot snapshot, int buckets) {
        DataOrigin rows = first.guarded(withoutHeldOut(drawn));
        Dataset<Row> validated = snapshot.with(snapshot.observed(), snapshot.sample(), first.split())
                .validatedRows(rows, false, buckets);
        return new ReservedQuestions(snapshot, rows)
                .removedFrom(validated)
                .where(col(ValidatedRows.STATUS).isin(RowStatus.TRAIN.name(), RowStatus.NEGATIVE.name()));
    }

    private Optional<DataOrigin> stillHeldOut() {
        DataOrigin all = first.guarded(drawn.only(RowChoice.ALL));
        return heldOut.map(ids -> chosen(all, source -> id(source, all).among(source, ids)));
    }

    private static DataOrigin chosen(DataOrigin rows, Function<Source, Dataset<Row>> choice) {
        return rows.only(source -> choice.apply(source.only(rows.choice())));
    }

    private RowValue id(Source source, DataOrigin rows) {
        RowValidator validator = first.validator(source, rows, true, 1);
        return row -> validator.problem(row).map(Problem::id).orElse("");
    }
}
