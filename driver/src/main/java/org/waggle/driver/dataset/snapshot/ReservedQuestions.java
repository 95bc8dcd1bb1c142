package org.waggle.driver.dataset.snapshot;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.function.FlatMapFunction;
import org.apache.spark.api.java.function.MapFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Split;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Task;
import org.waggle.driver.dataset.format.Fingerprint;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.RowChoice;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.dataset.validation.QuestionSet;
import org.waggle.driver.dataset.validation.Questions;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.dataset.validation.RequiredColumns.Sibling;
import org.waggle.driver.dataset.validation.RowSplit;
import org.waggle.driver.dataset.validation.RowStatus;
import org.waggle.driver.dataset.validation.RowValidator;
import org.waggle.driver.dataset.validation.ValidatedRows;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Keeps out of training what a dataset's held-out and test rows ask, what those of its siblings ask and, if it is a
 * phase's own, what those of the run ask. {@link HeldOutOverlap} saves this pass over the data where only equal prompts
 * can match.
 *
 * @param trained the snapshot's training data
 */
public record ReservedQuestions(Snapshot snapshot, DataOrigin trained) {
    /**
     * Returns a serializable test of whether a raw row of the training data asks what separate held-out or test data
     * ask.
     */
    public Predicate<Row> areAskedBy(Source source) {
        RowTask settings = snapshot.settings();
        Optional<Dataset<Row>> reserved = Stream.concat(
                        snapshot.origins().heldOut(settings).stream(), snapshot.origins().otherTests(settings).stream())
                .map(set -> read(snapshot, set, RowValidator::asked))
                .reduce(Dataset::union);
        if (reserved.isEmpty()) {
            return (Predicate<Row> & Serializable) row -> false;
        }
        QuestionSet shared =
                Questions.shared(asked(source, snapshot, trained, RowSample.ALL, RowValidator::asked), reserved.get());
        RowValidator validator = snapshot.validator(source, trained, true, 1);
        return (Predicate<Row> & Serializable)
                row -> validator.asked(row).filter(shared::contains).isPresent();
    }

    /** Returns validated rows, of which the training rows that ask such a question are dropped. */
    Dataset<Row> removedFrom(Dataset<Row> rows) {
        if (!(snapshot.settings().preprocessing() instanceof Preprocessing.Standard)) {
            return rows;
        }
        List<Dataset<Row>> reserved = ofDataset();
        RequiredColumns required = snapshot.required();
        Stream.concat(
                        Stream.ofNullable(required.measured()).filter(SnapshotTask.class::isInstance),
                        required.siblings().stream().map(Sibling::task))
                .filter(other -> !required.consumers().onlyMeasure())
                .filter(other -> other instanceof RowTask || other.size(Split.HELD_OUT) > 0)
                .forEach(other -> reserved.addAll(ofOther(other)));
        if (reserved.isEmpty()) {
            return rows;
        }
        snapshot.spark().setJobDescription("data");
        QuestionSet shared = Questions.shared(
                asked(snapshot.source(trained, true), snapshot, trained, snapshot.sample(), RowValidator::asked),
                reserved.stream().reduce(Dataset::union).orElseThrow());
        MapFunction<Row, Row> unlessReserved = row -> ValidatedRows.status(row).isKept()
                        && ValidatedRows.status(row) != RowStatus.HELD_OUT
                        && isAmong(row, shared)
                ? ValidatedRows.counted(RowStatus.IN_HELD_OUT)
                : row;
        return rows.map(unlessReserved, Encoders.row(ValidatedRows.SCHEMA));
    }

    /** A truncated prompt no longer identifies its row, but the id does. */
    private static boolean isAmong(Row row, QuestionSet shared) {
        Problem problem = ValidatedRows.problem(row);
        return shared.contains(problem)
                || shared.contains(Questions.standIn(problem, new Fingerprint(row.getAs(ValidatedRows.QUESTION))));
    }

    private List<Dataset<Row>> ofDataset() {
        RowTask settings = snapshot.settings();
        List<Dataset<Row>> reserved = new ArrayList<>();
        snapshot.origins()
                .otherTests(settings)
                .forEach(test -> reserved.add(read(snapshot, test, RowValidator::asked)));
        boolean mayAskAlike =
                FramedRows.mayFrame(settings) || settings.columns().containsKey(RowTask.HISTORY);
        if (mayAskAlike) {
            snapshot.origins().heldOut(settings).forEach(set -> reserved.add(read(snapshot, set, RowValidator::asked)));
        }
        // A series trains on a part of its data, and the marked rows may be in the rest.
        DataOrigin whole = trained.only(RowChoice.ALL);
        RowSplit.Marks marks = snapshot.split().marks();
        if ((mayAskAlike || !whole.equals(trained))
                && (marks == RowSplit.Marks.VALIDATION || marks == RowSplit.Marks.TEST)) {
            reserved.add(asked(
                    snapshot.source(whole, true), snapshot, whole, snapshot.sample(), RowValidator::askedIfMarked));
        }
        return reserved;
    }

    /** A snapshot does not store test rows, so they are read from the task's data, as is all of an unopened task. */
    private List<Dataset<Row>> ofOther(Task task) {
        RowTask settings = task instanceof SnapshotTask opened ? opened.settings() : (RowTask) task;
        Snapshot reader = new Snapshot(snapshot.spark(), settings, snapshot.model(), RequiredColumns.NONE)
                .of(snapshot.sample())
                .splitBy(new RowSplit(0, RowSplit.Marks.VALIDATION));
        List<Dataset<Row>> reserved = new ArrayList<>();
        try {
            if (task instanceof SnapshotTask other) {
                FlatMapFunction<Long, Problem> heldOut =
                        file -> other.problems(Split.HELD_OUT, file.intValue()).iterator();
                reserved.add(Questions.askedBy(snapshot.session().range(other.files(Split.HELD_OUT)), heldOut));
                if (SnapshotManifest.read(reader.storage(), new Path(other.folder()))
                        .filter(manifest -> manifest.counts().containsKey(RowStatus.TEST))
                        .isPresent()) {
                    reserved.add(marked(reader));
                }
            } else {
                reader.origins().heldOut(settings).forEach(set -> reserved.add(read(reader, set, RowValidator::asked)));
            }
            reader.origins()
                    .otherTests(settings)
                    .forEach(test -> reserved.add(read(reader, test, RowValidator::asked)));
        } catch (RunException e) {
            // A begun run continues although its data are gone.
            if (e.kind() != FailureKind.INPUT) {
                throw e;
            }
        }
        return reserved;
    }

    /** Returns what those rows of the training data ask that are marked as validation or test rows. */
    static Dataset<Row> marked(Snapshot reader) {
        return read(reader, reader.origins().all(reader.settings()), RowValidator::askedIfMarked);
    }

    private interface Reading extends Serializable {
        Optional<Problem> of(RowValidator validator, Row row);
    }

    private static Dataset<Row> read(Snapshot reader, DataOrigin origin, Reading reading) {
        Source source = Source.open(reader.session(), reader.settings(), origin, Source.Selection.PRESENT);
        RowSample taken = reader.sample().isAll() ? RowSample.ALL : RowSample.of(origin, () -> source);
        return asked(source, reader, origin, taken, reading);
    }

    private static Dataset<Row> asked(
            Source source, Snapshot reader, DataOrigin origin, RowSample taken, Reading reading) {
        RowValidator validator = reader.validator(source, origin, true, 1);
        return Questions.askedBy(
                taken.from(source.rows()),
                row -> reading.of(validator, row).stream().iterator());
    }
}
