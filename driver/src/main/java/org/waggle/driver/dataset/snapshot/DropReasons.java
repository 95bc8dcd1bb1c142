package org.waggle.driver.dataset.snapshot;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.Row;
import org.jspecify.annotations.Nullable;

/** Counts why rows make no problem, and keeps for each of the commonest reasons a row that shows it. */
final class DropReasons {
    private static final int MOST_TOLD = 3;
    private static final int MOST_KEPT = 1000;
    private static final String OTHERS = "other reasons";

    private final Map<String, Reason> reasons = new LinkedHashMap<>();

    /**
     * Why some rows make no problem.
     *
     * @param text what is wrong with them
     * @param rows how many they are
     * @param example one of them, as {@link RowPlace#kept} gives it, if one is known
     */
    record Reason(String text, long rows, @Nullable Row example) {
        private Reason and(Reason other) {
            return new Reason(text, rows + other.rows, example == null ? other.example : example);
        }
    }

    /** Counts a row. */
    void add(String text, @Nullable Row example) {
        add(new Reason(reasons.size() < MOST_KEPT || reasons.containsKey(text) ? text : OTHERS, 1, example));
    }

    private void add(Reason reason) {
        reasons.merge(reason.text(), reason, Reason::and);
    }

    /** The commonest reasons, and how many rows have others. */
    List<Reason> told() {
        List<Reason> sorted = new ArrayList<>(reasons.values());
        sorted.sort(Comparator.comparingLong(Reason::rows).reversed().thenComparing(Reason::text));
        if (sorted.size() <= MOST_TOLD) {
            return sorted;
        }
        List<Reason> told = new ArrayList<>(sorted.subList(0, MOST_TOLD));
        long others = sorted.subList(MOST_TOLD, sorted.size()).stream()
                .mapToLong(Reason::rows)
                .sum();
        told.add(new Reason(OTHERS, others, null));
        return told;
    }
}
