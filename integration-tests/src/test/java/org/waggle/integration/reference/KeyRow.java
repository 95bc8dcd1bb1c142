package org.waggle.integration.reference;

import static java.util.function.BinaryOperator.maxBy;
import static java.util.function.Function.identity;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;

import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A recipe key as a row of the reference. The type and the default are Markdown. */
record KeyRow(String name, String type, String defaultValue, String doc) {
    /** Returns a Markdown table, with its header. */
    static String table(List<KeyRow> rows) {
        return rows.stream()
                .map(row -> Markdown.row("`" + row.name + "`", row.type, row.defaultValue, row.doc))
                .collect(joining("", "| Key | Type | Default | Description |\n|---|---|---|---|\n", ""));
    }

    /**
     * Returns the rows that several components have in common. Of such rows with one name, only the most frequent is
     * returned, so that a component can refer to it by the name alone.
     */
    static List<KeyRow> shared(Collection<List<KeyRow>> components) {
        Map<KeyRow, Long> uses = components.stream()
                .flatMap(List::stream)
                .collect(groupingBy(identity(), LinkedHashMap::new, counting()));
        Comparator<Map.Entry<KeyRow, Long>> byUses = Map.Entry.comparingByValue();
        Map<String, Map.Entry<KeyRow, Long>> byName = uses.entrySet().stream()
                .filter(use -> use.getValue() > 1)
                .collect(toMap(use -> use.getKey().name(), identity(), maxBy(byUses), LinkedHashMap::new));
        return byName.values().stream().map(Map.Entry::getKey).toList();
    }
}
