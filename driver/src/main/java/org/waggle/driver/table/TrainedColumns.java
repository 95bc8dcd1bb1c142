package org.waggle.driver.table;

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
        return columns.isFree("answer") && columns.isFree("answer" + TableModel.REASON) ? "answer" : "prediction";
    }

    /**
     * Returns the column of a result that {@link #output} has named. Its column of reasons tells it from a given one.
     */
    static String written(TableColumns result) {
        return result.isFree("prediction") && !result.isFree("answer" + TableModel.REASON) ? "answer" : "prediction";
    }
}
