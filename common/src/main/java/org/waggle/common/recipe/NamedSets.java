package org.waggle.common.recipe;

import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;
import org.waggle.common.spi.Task;

/** A held-out split that consists of several sets. Each is measured by itself, and a plain metric is their mean. */
public interface NamedSets {
    /** Precedes a set's name in the name of a metric, as in {@code eval/held-out/set/gsm8k/pass@1}. */
    String PREFIX = "set/";

    /** Returns the names of the sets. */
    SortedSet<String> names();

    /** Returns the name of a metric for one set. */
    static String metric(String set, String metric) {
        return PREFIX + set + "/" + metric;
    }

    /** Returns the metrics, and their names for each held-out set of a task. */
    static SortedSet<String> metrics(Task task, Collection<String> metrics) {
        SortedSet<String> all = new TreeSet<>(metrics);
        Components.find(task, NamedSets.class).stream()
                .flatMap(sets -> sets.names().stream())
                .forEach(set -> metrics.forEach(name -> all.add(metric(set, name))));
        return all;
    }
}
