package org.waggle.sql.database;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Searches for a permutation of a query result's columns under which every row matches an expected row. */
public final class ColumnOrders {
    /**
     * Number of comparisons after which the search gives up. It suffices for 60 distinct columns in any order, but
     * similar columns can need exponentially many.
     */
    private static final int MAX_COMPARISONS = 2000;

    private final List<List<Object>> rows;
    private final List<List<Object>> expected;
    private final RowMatch match;
    private int comparisons;

    /** Creates a single-use search; {@code rows} must not be empty. */
    public ColumnOrders(List<List<Object>> rows, List<List<Object>> expected, RowMatch match) {
        this.rows = rows;
        this.expected = expected;
        this.match = match;
    }

    /** Returns whether some column order puts the rows among the expected rows and also passes the test. */
    public boolean anyMatch(Predicate<List<List<Object>>> test) {
        return match.areAmong(withSortedCells(rows), withSortedCells(expected)) && completes(List.of(), test);
    }

    private boolean completes(List<Integer> chosen, Predicate<List<List<Object>>> test) {
        int width = rows.get(0).size();
        if (chosen.size() == width) {
            return test.test(select(rows, chosen));
        }
        List<List<Object>> wanted =
                select(expected, IntStream.rangeClosed(0, chosen.size()).boxed().toList());
        Set<List<List<Object>>> tried = new HashSet<>();
        for (int column = 0; column < width && comparisons < MAX_COMPARISONS; column++) {
            if (chosen.contains(column) || !tried.add(select(rows, List.of(column)))) {
                continue;
            }
            List<Integer> longer = new ArrayList<>(chosen);
            longer.add(column);
            comparisons++;
            if (match.areAmong(select(rows, longer), wanted) && completes(longer, test)) {
                return true;
            }
        }
        return false;
    }

    private static List<List<Object>> select(List<List<Object>> table, List<Integer> columns) {
        return table.stream()
                .map(row -> columns.stream().map(row::get).toList())
                .toList();
    }

    private static List<List<Object>> withSortedCells(List<List<Object>> table) {
        return table.stream()
                .map(row -> row.stream().sorted(CellValues::compare).toList())
                .toList();
    }
}
