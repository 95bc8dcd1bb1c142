package org.waggle.sql.database;

import java.util.ArrayList;
import java.util.List;

/**
 * The result of a query.
 *
 * @param rows of {@link Values}, with null for NULL
 * @param isOrdered whether the query has an outermost ORDER BY; if not, the rows are sorted by their values
 */
public record QueryResult(List<String> columns, List<List<Object>> rows, boolean isOrdered) {
    /** Sorts an unordered result, so that it does not depend on the query plan. */
    public QueryResult {
        rows = isOrdered ? rows : rows.stream().sorted(Values::compare).toList();
    }

    /** Returns a header and the first rows, with cells separated by {@code |}. */
    public String text(int maxRows) {
        List<String> lines = new ArrayList<>(List.of(String.join(" | ", columns)));
        rows.stream().limit(maxRows).forEach(row -> lines.add(Values.line(row)));
        if (rows.isEmpty()) {
            lines.add("(no rows)");
        } else if (rows.size() > maxRows) {
            lines.add("(%s of %s rows)".formatted(maxRows, rows.size()));
        }
        return String.join("\n", lines);
    }
}
