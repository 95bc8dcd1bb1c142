package org.waggle.sql.database;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Compares results as multisets of rows, or as lists if the expected one is ordered. Column order counts and column
 * names do not. If either of two numbers is floating-point, they match where |a − b| ≤ tolerance · max(1, |a|, |b|). A
 * tolerance above 0 is at least the rounding error of a 32-bit number, if there is one.
 */
public record RowMatch(double tolerance) {
    /** The {@link #difference} of results that differ only in the order of their rows. */
    public static final String OTHER_ORDER = "the same rows in another order";

    private static final double FLOAT_ERROR = 2 * Math.ulp(1f);

    /**
     * Describes the first difference between the rows, whose values have JDK types, and the expected result; an empty
     * string if they match.
     */
    public String difference(QueryResult expected, List<List<Object>> rows) {
        if (rows.size() != expected.rows().size()) {
            return "%s rows instead of %s"
                    .formatted(rows.size(), expected.rows().size());
        }
        List<List<Object>> actual = rows.stream()
                .map(row -> row.stream().map(CellValues::of).toList())
                .toList();
        String unordered = asMultisets(expected.rows(), actual);
        return unordered.isEmpty() && expected.isOrdered() && !matches(expected.rows(), actual)
                ? OTHER_ORDER
                : unordered;
    }

    /** Returns whether every row matches a candidate, using each candidate at most once. */
    boolean areAmong(List<List<Object>> rows, List<List<Object>> candidates) {
        return rows.size() <= candidates.size() && asMultisets(rows, candidates).isEmpty();
    }

    /**
     * Describes the first expected row without a match, ignoring order; an empty string if all match. Sorting pairs up
     * nearly all rows, but rounding can change their order, so the remaining rows are searched too.
     */
    private String asMultisets(List<List<Object>> expected, List<List<Object>> actual) {
        List<List<Object>> unmatched = descending(actual);
        List<List<Object>> wanted = new ArrayList<>(expected);
        wanted.sort(CellValues::compare);
        for (List<Object> row : wanted) {
            int found = unmatched.size() - 1;
            while (found >= 0 && !matches(row, unmatched.get(found))) {
                found--;
            }
            if (found < 0) {
                return "the row '%.100s' instead of '%.100s'"
                        .formatted(CellValues.line(unmatched.get(unmatched.size() - 1)), CellValues.line(row));
            }
            unmatched.remove(found);
        }
        return "";
    }

    private static List<List<Object>> descending(List<List<Object>> rows) {
        List<List<Object>> sorted = new ArrayList<>(rows);
        sorted.sort(Collections.reverseOrder(CellValues::compare));
        return sorted;
    }

    private boolean matches(@Nullable Object a, @Nullable Object b) {
        if (a instanceof List<?> x && b instanceof List<?> y) {
            return x.size() == y.size() && IntStream.range(0, x.size()).allMatch(i -> matches(x.get(i), y.get(i)));
        }
        if (a instanceof Number x && b instanceof Number y && !(a instanceof BigDecimal && b instanceof BigDecimal)) {
            boolean isNarrow = tolerance > 0 && (a instanceof Float || b instanceof Float);
            double scale = Math.max(1, Math.max(Math.abs(x.doubleValue()), Math.abs(y.doubleValue())));
            return Math.abs(x.doubleValue() - y.doubleValue())
                            <= Math.max(tolerance, isNarrow ? FLOAT_ERROR : 0) * scale
                    || CellValues.compare(a, b) == 0;
        }
        return CellValues.compare(a, b) == 0;
    }
}
