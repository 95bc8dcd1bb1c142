package org.waggle.sql.database;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The result of a query.
 *
 * @param rows of {@link CellValues}, with null for NULL
 * @param isOrdered whether the query has an outermost ORDER BY
 */
public record QueryResult(List<String> columns, List<List<Object>> rows, boolean isOrdered) {
    /** Returns a header and the first rows. Unordered rows are sorted, so that no query plan changes the text. */
    public String text(int maxRows) {
        List<String> lines = new ArrayList<>(List.of(String.join(" | ", columns)));
        (isOrdered ? rows.stream() : rows.stream().sorted(CellValues::compare))
                .limit(maxRows)
                .forEach(row -> lines.add(CellValues.line(row)));
        if (rows.isEmpty()) {
            lines.add("(no rows)");
        } else if (rows.size() > maxRows) {
            lines.add("(%s of %s rows)".formatted(maxRows, rows.size()));
        }
        return String.join("\n", lines);
    }

    /** Returns whether it has no rows, or nothing but NULL. */
    public boolean isEmpty() {
        return rows.stream().flatMap(List::stream).allMatch(Objects::isNull);
    }
}
