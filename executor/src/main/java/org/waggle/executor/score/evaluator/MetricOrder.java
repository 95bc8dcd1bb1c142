package org.waggle.executor.score.evaluator;

import java.util.Comparator;
import java.util.SortedSet;
import java.util.TreeSet;

/** Orders an evaluator's metrics, of which the first chooses the best checkpoint by default. */
final class MetricOrder {
    private MetricOrder() {}

    /** Returns a set with one metric, which stays before any that are added. */
    static SortedSet<String> startingWith(String first) {
        SortedSet<String> names = new TreeSet<>(
                Comparator.comparing((String name) -> !name.equals(first)).thenComparing(Comparator.naturalOrder()));
        names.add(first);
        return names;
    }
}
