package org.waggle.driver.dataset.snapshot;

import java.util.List;
import org.apache.spark.api.java.function.FilterFunction;
import org.apache.spark.api.java.function.MapFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.waggle.driver.dataset.format.Fingerprint;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.dataset.validation.QuestionSet;
import org.waggle.driver.dataset.validation.RowStatus;
import org.waggle.driver.dataset.validation.RowValidator;
import org.waggle.driver.dataset.validation.ValidatedRows;
import org.waggle.executor.prompt.task.Preprocessing;

/** Keeps the questions of a dataset's test splits out of training, although other rows are the ones held out. */
record TestQuestions(Snapshot snapshot) {
    /** Returns validated rows, of which the training rows that ask a test question are dropped. */
    Dataset<Row> removedFrom(Dataset<Row> rows) {
        List<DataOrigin> tests = snapshot.settings().preprocessing() instanceof Preprocessing.Standard
                ? snapshot.origins().otherTests(snapshot.settings())
                : List.of();
        if (tests.isEmpty()) {
            return rows;
        }
        snapshot.spark().setJobDescription("data");
        QuestionSet questions = QuestionSet.of(
                snapshot.spark(),
                tests.stream().map(this::questions).reduce(Dataset::union).orElseThrow());
        MapFunction<Row, Row> unlessTested = row -> {
            RowStatus status = ValidatedRows.status(row);
            boolean isTrained = status.isKept() && status != RowStatus.HELD_OUT;
            return isTrained && questions.contains(new Fingerprint(row.getAs(ValidatedRows.QUESTION)))
                    ? ValidatedRows.counted(RowStatus.IN_HELD_OUT)
                    : row;
        };
        return rows.map(unlessTested, Encoders.row(ValidatedRows.SCHEMA));
    }

    private Dataset<Double> questions(DataOrigin test) {
        Source source = Source.open(snapshot.session(), snapshot.settings(), test, Source.Selection.PRESENT);
        RowValidator validator = snapshot.validator(source, test, true, 1);
        MapFunction<Row, Row> placeholder = validator::test;
        FilterFunction<Row> hasQuestion = row -> row.<Boolean>getAs(ValidatedRows.HELD_OUT);
        RowSample taken = snapshot.sample().isAll() ? RowSample.ALL : RowSample.of(test, () -> source);
        return QuestionSet.keys(taken.from(source.rows())
                .map(placeholder, Encoders.row(ValidatedRows.SCHEMA))
                .filter(hasQuestion));
    }
}
