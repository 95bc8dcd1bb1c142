package org.waggle.driver.table;

import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.StringType;
import org.waggle.common.failure.RunException;
import org.waggle.driver.dataset.format.RowMessages;
import org.waggle.driver.dataset.schema.ColumnTemplate;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.rollout.inference.InferenceModel;

/** Keeps the template of a model's prompts when another column is given as the prompt. */
record TrainedTemplate(InferenceModel model, Dataset<Row> rows) {
    private static final int SURVEYED_ROWS = 50;

    /**
     * Returns the template around a column of prompts, or the column if its values are whole prompts.
     *
     * @param isNamed whether the user has named the column, which is then used as it is in place of an error
     * @throws RunException if that cannot be told, or the column alone cannot fill the template
     */
    String around(String column, boolean isNamed) {
        String template = model.columns().getOrDefault(RowTask.PROMPT, "");
        TableColumns table = TableColumns.of(rows);
        if (!ColumnTemplate.is(template)
                || template.equals(column)
                || (!isNamed && ColumnTemplate.paths(template).stream().anyMatch(table::has))
                || table.find(column)
                        .filter(found -> found.type() instanceof StringType && !table.isTemplate(column))
                        .isEmpty()) {
            return column;
        }
        TableColumns.Resolved found = table.any(column);
        if (!rows.isStreaming() && found.below().isEmpty()) {
            List<Boolean> areWhole = areWhole(found.path(), template);
            if (!areWhole.contains(false)) {
                return column;
            }
            String renamed = ColumnTemplate.renamed(template, column);
            if (!areWhole.contains(true)
                    && table.isTemplate(renamed)
                    && ColumnTemplate.paths(template).size() == 1
                    && new TableRoles(table)
                            .inferred(column).keySet().stream()
                                    .filter(RowTask::extendsText)
                                    .allMatch(model.columns()::containsKey)) {
                return renamed;
            }
        }
        if (isNamed) {
            return column;
        }
        throw RunException.input(
                "Missing value: the column %s (the model's prompts in training were %s; rename a column, or name the"
                        + " prompt's column if %s has whole prompts)",
                String.join(", ", ColumnTemplate.paths(template)), new TextNode(template), column);
    }

    private List<Boolean> areWhole(String column, String template) {
        return rows
                .select(TableColumns.column(column))
                .where(TableColumns.column(column).notEqual(""))
                .takeAsList(SURVEYED_ROWS)
                .stream()
                .map(row -> row.getString(0))
                .map(text -> ColumnTemplate.fits(template, text) || RowMessages.isConversation(new TextNode(text)))
                .toList();
    }
}
