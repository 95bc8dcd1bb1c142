package org.waggle.driver.table;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DoubleType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructType;

/**
 * Chooses the default input and output columns for batch inference. The input defaults to the prompt column that the
 * model was trained on.
 */
public final class TrainedColumns {
    /**
     * The default input column of a model whose training column is unknown. This name means that the column is
     * inferred.
     */
    public static final String DEFAULT_INPUT = "question";

    static final String PREDICTION = "prediction";
    private static final String ANSWER = "answer";

    private TrainedColumns() {}

    /** Returns the column from which a model's training read its prompts; {@link #DEFAULT_INPUT} if unknown. */
    public static String prompt(TableModel model) {
        return TableRoles.prompt(model.model().columns()).orElse(DEFAULT_INPUT);
    }

    /** Returns a model's default input column if a table has it; empty if the column is to be inferred. */
    public static String input(StructType schema, String usual) {
        return !usual.equals(DEFAULT_INPUT) && TableColumns.of(schema).has(usual) ? usual : "";
    }

    /**
     * Returns the default output column: {@code answer}, or {@code prediction} if the table already has {@code answer}
     * or {@code answer_reason}.
     */
    public static String output(StructType schema) {
        TableColumns columns = TableColumns.of(schema);
        return columns.isFree(ANSWER) && columns.isFree(ANSWER + TableModel.REASON) ? ANSWER : PREDICTION;
    }

    /**
     * Returns the column of completions that {@link #output} has named, if the table has one. Its column of reasons
     * tells it from a given one. Where the reasons were dropped, it is a {@code prediction} of texts.
     */
    static Optional<String> written(TableColumns result) {
        Optional<DataType> prediction = result.find(PREDICTION)
                .map(column -> TypedPredictions.texts(result, column.field()).dataType());
        // Scores have reasons too.
        if (prediction.filter(type -> !(type instanceof DoubleType)).isPresent()
                && !result.isFree(PREDICTION + TableModel.REASON)) {
            return Optional.of(PREDICTION);
        }
        if (prediction.filter(StringType.class::isInstance).isPresent()) {
            return Optional.of(isBeforeItsReason(result) ? ANSWER : PREDICTION);
        }
        return Optional.of(ANSWER).filter(name -> !result.isFree(name) && !result.isFree(name + TableModel.REASON));
    }

    /** An output that was renamed leaves {@code answer_reason} behind, and the references may have taken its name. */
    private static boolean isBeforeItsReason(TableColumns result) {
        return Collections.indexOfSubList(
                        List.of(result.schema().fieldNames()), List.of(ANSWER, ANSWER + TableModel.REASON))
                >= 0;
    }
}
