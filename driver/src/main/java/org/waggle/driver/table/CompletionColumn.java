package org.waggle.driver.table;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.failure.RunException;
import org.waggle.driver.table.TableColumns.Resolved;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.rollout.inference.InferenceModel;

/**
 * The column whose completions are scored.
 *
 * @param inputs the columns to read, including this one
 * @param path the column's name, spelled as in the role mapping
 */
record CompletionColumn(TableInputs inputs, String path) {
    /**
     * Resolves the completion column {@code reply}. That column never becomes part of the prompt, whatever its name.
     *
     * @throws RunException if the completion or prompt column is missing or has an unsupported type
     */
    static CompletionColumn of(TableColumns table, InferenceModel model, String input, String reply) {
        Resolved column = table.reply(written(table, reply));
        TableInputs inputs = TableInputs.forScoring(table, model, input);
        if (column.below().isEmpty() && isInPrompt(inputs, input, column.path())) {
            StructField[] rest = Stream.of(table.schema().fields())
                    .filter(field -> !field.equals(column.field()))
                    .toArray(StructField[]::new);
            TableInputs others =
                    TableInputs.forScoring(new TableColumns(new StructType(rest), table.conf()), model, input);
            inputs = new TableInputs(table, model, others.roles(), others.others(), others.isNamed());
        }
        String path = inputs.roles().values().stream()
                .filter(name -> table.areSame(name, column.path()))
                .findFirst()
                .orElse(column.path());
        return new CompletionColumn(inputs.with(path), path);
    }

    /** Of a typed prediction, the model wrote the text. */
    private static String written(TableColumns table, String reply) {
        return table.find(reply)
                .filter(column -> column.below().isEmpty() && table.has(reply + TableModel.REASON))
                .map(column -> TypedPredictions.texts(table, column.field()).name())
                .orElse(reply);
    }

    private static boolean isInPrompt(TableInputs inputs, String input, String column) {
        Map<String, String> roles = inputs.roles();
        // The prompt column may hold the completion: a conversation's last turn, or a whole document.
        boolean mayBePrompt = !input.isEmpty() || RowTask.isPlainText(roles);
        return !inputs.table().areSame(roles.getOrDefault(RowTask.ANSWER, ""), column)
                && roles.entrySet().stream()
                        .filter(role -> RowTask.isPromptPart(role.getKey())
                                || (role.getKey().equals(RowTask.PROMPT) && !mayBePrompt))
                        .anyMatch(role -> inputs.table().areSame(role.getValue(), column));
    }

    /**
     * Returns the column to score by default: the one that {@code transform} wrote, or else the column that SFT would
     * train on.
     *
     * @throws RunException if the table has neither column, or another {@code answer} beside the latter
     */
    static String usual(TableInputs inputs) {
        return TrainedColumns.written(inputs.table()).orElseGet(() -> given(inputs));
    }

    private static String given(TableInputs inputs) {
        Map<String, String> roles = inputs.roles();
        Optional<String> trained = Stream.of(RowTask.COMPLETION, RowTask.ANSWER, RowTask.MESSAGES)
                .flatMap(role -> Stream.ofNullable(roles.get(role)))
                .filter(column -> !column.equalsIgnoreCase(RowTask.PROMPT))
                .findFirst()
                .or(() -> Optional.of(inputs.prompt()).filter(column -> RowTask.isPlainText(roles)));
        if (inputs.table().has(RowTask.ANSWER)) {
            trained.filter(column -> !inputs.table().areSame(column, RowTask.ANSWER))
                    .ifPresent(column -> {
                        throw RunException.input(
                                "Cannot infer which column to score: the table has answer and %s (name one with reply=)",
                                column);
                    });
            return RowTask.ANSWER;
        }
        return trained.orElseThrow(() -> RunException.input(
                "Cannot infer which column to score: the table has %s (name it with reply=)",
                String.join(", ", inputs.table().schema().fieldNames())));
    }

    /** Whether each value is a document that has no prompt. */
    boolean isDocument() {
        return RowTask.isPlainText(inputs.roles()) && path.equals(inputs.prompt());
    }
}
