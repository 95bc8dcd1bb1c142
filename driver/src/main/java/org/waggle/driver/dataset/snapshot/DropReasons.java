package org.waggle.driver.dataset.snapshot;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.Row;
import org.jspecify.annotations.Nullable;

/** Counts invalid rows by reason, and keeps an example for each of the most common reasons. */
final class DropReasons {
    private static final int MAX_REPORTED = 3;
    private static final int MAX_KEPT = 1000;
    private static final String OTHERS = "other reasons";

    private final Map<String, Reason> reasons = new LinkedHashMap<>();

    /**
     * One reason for dropping rows as invalid.
     *
     * @param rows the number of rows affected
     * @param example one of those rows, as returned by {@code RowLocation.kept}; null if unknown
     */
    record Reason(String text, long rows, @Nullable Row example) {
        private Reason and(Reason other) {
            return new Reason(text, rows + other.rows, example == null ? other.example : example);
        }
    }

    /** Counts a row. */
    void add(String text, @Nullable Row example) {
        String key = reasons.size() < MAX_KEPT || reasons.containsKey(text) ? text : OTHERS;
        reasons.merge(key, new Reason(key, 1, example), Reason::and);
    }

    /** Returns the most common reasons, plus one entry that totals any others. */
    List<Reason> mostCommon() {
        List<Reason> sorted = new ArrayList<>(reasons.values());
        sorted.sort(Comparator.comparingLong(Reason::rows).reversed().thenComparing(Reason::text));
        if (sorted.size() <= MAX_REPORTED) {
            return sorted;
        }
        List<Reason> reported = new ArrayList<>(sorted.subList(0, MAX_REPORTED));
        long others = sorted.subList(MAX_REPORTED, sorted.size()).stream()
                .mapToLong(Reason::rows)
                .sum();
        reported.add(new Reason(OTHERS, others, null));
        return reported;
    }
}
