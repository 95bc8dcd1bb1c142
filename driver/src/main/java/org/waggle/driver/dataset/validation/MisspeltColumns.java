package org.waggle.driver.dataset.validation;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collection;
import java.util.List;
import org.waggle.common.failure.RunException;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.source.Source;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.prompt.task.Table;

/** Rejects configured columns that no row has, since they are more likely misspelt than optional. */
public record MisspeltColumns(Source source, RowTask settings) {
    private static final int FIRST_ROWS = 100;

    /**
     * Throws if a column in {@code empty} occurs in none of the dataset's first rows.
     *
     * @param empty the recipe's names for the columns in which no problem has a value
     */
    public void refuse(Collection<String> empty) {
        List<JsonNode> rows = source.rows().takeAsList(FIRST_ROWS).stream()
                .flatMap(row -> source.decoder().tryDecode(row).stream())
                .toList();
        for (String name : empty) {
            String column = settings.columns().getOrDefault(name, name);
            if (!rows.isEmpty() && rows.stream().allMatch(row -> lacks(row, column))) {
                throw RunException.input(
                        "Cannot read %s: no row has columns.%s: %s",
                        Table.described(settings.path()), name, reason(rows.get(0), column));
            }
        }
    }

    private static boolean lacks(JsonNode row, String column) {
        try {
            return ColumnPath.value(row, column).isMissingNode();
        } catch (BadRow e) {
            return false;
        }
    }

    private static String reason(JsonNode row, String column) {
        try {
            return ColumnPath.missing(row, column).reason();
        } catch (BadRow e) {
            return e.reason();
        }
    }
}
