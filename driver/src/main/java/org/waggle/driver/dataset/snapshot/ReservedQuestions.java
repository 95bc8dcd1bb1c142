package org.waggle.driver.dataset.snapshot;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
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
import org.waggle.driver.dataset.format.Fingerprint;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.dataset.validation.QuestionSet;
import org.waggle.driver.dataset.validation.Questions;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.dataset.validation.RowSplit;
import org.waggle.driver.dataset.validation.RowStatus;
import org.waggle.driver.dataset.validation.RowValidator;
import org.waggle.driver.dataset.validation.ValidatedRows;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Keeps questions out of training that are not among a snapshot's held-out rows: those of its dataset's test splits
 * and, if it is a phase's own, those that the run holds out or leaves for tests.
 *
 * @param trained the snapshot's training data
 */
record ReservedQuestions(Snapshot snapshot, DataOrigin trained) {
    /** Returns validated rows, of which the training rows that ask such a question are dropped. */
    Dataset<Row> removedFrom(Dataset<Row> rows) {
        RowTask settings = snapshot.settings();
        if (!(settings.preprocessing() instanceof Preprocessing.Standard)) {
            return rows;
        }
        List<Dataset<Double>> keys = new ArrayList<>();
        snapshot.origins().otherTests(settings).forEach(test -> keys.add(read(snapshot, test, ReservedQuestions::own)));
        if (snapshot.required().measured() instanceof SnapshotTask run
                && !snapshot.required().consumers().onlyMeasure()
                && run.size(Split.HELD_OUT) > 0) {
            // What the run trains on as well, such as a greeting or a stock request, is no question to keep unseen.
            keys.add(tests(run).stream()
                    .reduce(stored(run, Split.HELD_OUT), Dataset::union)
                    .except(stored(run, Split.TRAIN)));
        }
        if (keys.isEmpty()) {
            return rows;
        }
        snapshot.spark().setJobDescription("data");
        QuestionSet reserved = QuestionSet.of(
                snapshot.spark(), keys.stream().reduce(Dataset::union).orElseThrow());
        boolean byQuestion = !new FramedRows(snapshot, trained).differByFrame();
        MapFunction<Row, Row> unlessReserved = row -> ValidatedRows.status(row).isKept()
                        && ValidatedRows.status(row) != RowStatus.HELD_OUT
                        && asked(row, settings, byQuestion).anyMatch(reserved::contains)
                ? ValidatedRows.counted(RowStatus.IN_HELD_OUT)
                : row;
        return rows.map(unlessReserved, Encoders.row(ValidatedRows.SCHEMA));
    }

    private static Stream<Fingerprint> asked(Row row, RowTask settings, boolean byQuestion) {
        Fingerprint own = new Fingerprint(row.getAs(ValidatedRows.QUESTION));
        Problem problem = ValidatedRows.problem(row);
        return byQuestion && Questions.identify(problem, own) ? Questions.askedBy(problem, settings) : Stream.of(own);
    }

    private Dataset<Double> stored(SnapshotTask run, Split split) {
        FlatMapFunction<Long, Double> keys = file ->
                keys(run.problems(split, file.intValue()), run.settings()).iterator();
        return snapshot.session().range(run.files(split)).flatMap(keys, Encoders.DOUBLE());
    }

    /** A snapshot does not store test rows, so they are read from the run's data. */
    private List<Dataset<Double>> tests(SnapshotTask run) {
        RowTask settings = run.settings();
        Snapshot reader = new Snapshot(snapshot.spark(), settings, snapshot.model(), RequiredColumns.NONE)
                .of(snapshot.sample())
                .splitBy(new RowSplit(0, RowSplit.Marks.VALIDATION));
        List<Dataset<Double>> keys = new ArrayList<>();
        try {
            for (DataOrigin test : reader.origins().otherTests(settings)) {
                keys.add(read(
                        reader,
                        test,
                        rows -> row -> keys(rows.asked(row).stream(), settings).iterator()));
            }
            if (SnapshotManifest.read(reader.storage(), new Path(run.folder()))
                    .filter(manifest -> manifest.counts().containsKey(RowStatus.TEST))
                    .isPresent()) {
                keys.add(read(
                        reader,
                        reader.origins().all(settings),
                        rows -> row ->
                                keys(rows.askedIfMarked(row).stream(), settings).iterator()));
            }
        } catch (RunException e) {
            // A begun run continues although its data are gone.
            if (e.kind() != FailureKind.INPUT) {
                throw e;
            }
        }
        return keys;
    }

    private static Stream<Double> keys(Stream<Problem> problems, RowTask settings) {
        return problems.flatMap(problem -> Questions.askedBy(problem, settings)).map(Fingerprint::share);
    }

    /** Within a dataset, rows have the same keys as in its snapshot. */
    private static FlatMapFunction<Row, Double> own(RowValidator validator) {
        return row -> Stream.of(validator.test(row))
                .filter(test -> test.<Boolean>getAs(ValidatedRows.HELD_OUT))
                .map(test -> new Fingerprint(test.getAs(ValidatedRows.QUESTION)).share())
                .iterator();
    }

    private static Dataset<Double> read(
            Snapshot reader, DataOrigin origin, Function<RowValidator, FlatMapFunction<Row, Double>> keys) {
        Source source = Source.open(reader.session(), reader.settings(), origin, Source.Selection.PRESENT);
        RowSample taken = reader.sample().isAll() ? RowSample.ALL : RowSample.of(origin, () -> source);
        return taken.from(source.rows())
                .flatMap(keys.apply(reader.validator(source, origin, true, 1)), Encoders.DOUBLE());
    }
}
