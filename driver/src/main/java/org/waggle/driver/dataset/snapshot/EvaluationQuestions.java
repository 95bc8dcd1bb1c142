package org.waggle.driver.dataset.snapshot;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.spark.api.java.function.MapFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.spi.Task;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.source.FileSchemaInference;
import org.waggle.driver.dataset.source.ReadingModel;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.dataset.validation.ValidatedRows;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Collects the evaluation questions that are stored outside a dataset snapshot, so that its training rows can be
 * checked for contamination.
 */
record EvaluationQuestions(Snapshot snapshot) {
    private static final Seed ANY = new Seed(0);

    /**
     * Returns the benchmark questions and, if a phase has its own dataset, the questions of the run's evaluators.
     *
     * @param benchmarks path of the benchmark files; empty for none
     */
    Dataset<Row> rows(String benchmarks) {
        Task measured = snapshot.required().measured();
        Dataset<Row> rows = measured == null || DerivedTask.source(measured) instanceof RowTask
                ? snapshot.session().createDataset(List.of(), Encoders.row(ValidatedRows.SCHEMA))
                : heldOut(measured);
        return benchmarks.isBlank() ? rows : rows.union(files(benchmarks));
    }

    private Dataset<Row> heldOut(Task task) {
        MapFunction<Long, Row> question =
                index -> ValidatedRows.problem(task.problem(ANY, Split.HELD_OUT, index), true, 1);
        return snapshot.session().range(task.size(Split.HELD_OUT)).map(question, Encoders.row(ValidatedRows.SCHEMA));
    }

    private Dataset<Row> files(String path) {
        DataFormat format = new FileSchemaInference(snapshot.storage(), path).format();
        RowTask settings = org.waggle.executor.prompt.task.Dataset.whole(
                path,
                format,
                questionOnly(snapshot.origins().columns(path, format, ReadingModel.OF_TEXT)),
                snapshot.settings().tooLong(),
                snapshot.settings().invalid());
        Snapshot questions = new Snapshot(snapshot.spark(), settings, null, RequiredColumns.NONE);
        return questions.validatedRows(snapshot.origins().allSplits(path, format), true, 1);
    }

    /** Returns what the user should know about the way in which the benchmarks are read. */
    List<Warning> warnings(String benchmarks) {
        return benchmarks.isBlank()
                ? List.of()
                : snapshot.origins()
                        .allSplits(benchmarks, new FileSchemaInference(snapshot.storage(), benchmarks).format())
                        .warnings();
    }

    /**
     * Removes the optional prompt parts, such as a passage and answer choices, from a role-to-column map. The
     * {@code input} role is kept. A training row that quotes just the question already leaks it.
     */
    private static Map<String, String> questionOnly(Map<String, String> columns) {
        Map<String, String> kept = new TreeMap<>(columns);
        kept.keySet().removeIf(role -> RowTask.isPromptPart(role) && !role.equals(RowTask.INPUT));
        return kept;
    }
}
