package org.waggle.driver.dataset.snapshot;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.spark.api.java.function.MapFunction;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.spi.Task;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.format.Fingerprint;
import org.waggle.driver.dataset.format.RowMessages;
import org.waggle.driver.dataset.source.FileSchemaInference;
import org.waggle.driver.dataset.source.ReadingModel;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.dataset.validation.RowStatus;
import org.waggle.driver.dataset.validation.ValidatedRows;
import org.waggle.driver.spark.Transfers;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.Preprocessing;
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

    /**
     * Returns the rows of a phase's own dataset, of which those that ask a question that the run holds out are dropped.
     */
    Dataset<Row> removedFrom(Dataset<Row> rows) {
        if (!(snapshot.required().measured() instanceof SnapshotTask measured)
                || snapshot.required().consumers().onlyMeasure()
                || measured.size(Split.HELD_OUT) == 0
                || !(snapshot.settings().preprocessing() instanceof Preprocessing.Standard)) {
            return rows;
        }
        MapFunction<Row, Long> hash = EvaluationQuestions::hash;
        Broadcast<long[]> heldOut = Transfers.broadcast(
                snapshot.spark(),
                heldOut(measured).map(hash, Encoders.LONG()).collectAsList().stream()
                        .mapToLong(Long::longValue)
                        .sorted()
                        .toArray());
        MapFunction<Row, Row> unlessHeldOut = row -> {
            RowStatus status = ValidatedRows.status(row);
            boolean isTrained = status.isKept() && status != RowStatus.HELD_OUT;
            return isTrained && isItsQuestion(row) && Arrays.binarySearch(heldOut.value(), hash(row)) >= 0
                    ? ValidatedRows.counted(RowStatus.IN_HELD_OUT)
                    : row;
        };
        return rows.map(unlessHeldOut, Encoders.row(ValidatedRows.SCHEMA));
    }

    /** The rows of an environment, and images to generate, are told apart by more than their prompt. */
    private static boolean isItsQuestion(Row row) {
        return new Fingerprint(row.getAs(ValidatedRows.QUESTION)).share()
                == ValidatedRows.question(ValidatedRows.problem(row)).share();
    }

    /** One dataset may hold a question as text, and the other as a user's message. */
    private static long hash(Row row) {
        Problem problem = RowMessages.asTextIfLone(ValidatedRows.problem(row));
        return Long.parseUnsignedLong(ValidatedRows.question(problem).name(), 16);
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
