package org.waggle.curation.preference;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.waggle.common.storage.Json;
import org.waggle.curation.preference.Decision.Action;

/**
 * The summary of a curation run.
 *
 * @param counts one for each decision that was made; they add up to the rows that were read
 * @param notes lines to print below the counts
 * @param kept folder of the kept rows
 * @param columns the column of each role in the kept rows
 */
public record CurationSummary(List<Count> counts, List<String> notes, String kept, Map<String, String> columns) {
    /** The number of pairs with one decision. */
    public record Count(String action, String reason, long pairs) {}

    /** Returns a table of the counts, and the recipe's {@code task} setting for training on the kept rows. */
    public String text() {
        long all = counts.stream().mapToLong(Count::pairs).sum();
        String table = counts.stream()
                .map(count -> String.format(
                        Locale.ROOT,
                        "%-8s %,11d %5.1f%%  %s%n",
                        count.action(),
                        count.pairs(),
                        100.0 * count.pairs() / all,
                        count.reason()))
                .collect(Collectors.joining());
        String below = notes.stream().map("%s%n"::formatted).collect(Collectors.joining());
        return counts.stream().allMatch(count -> count.action().equals(Action.DROPPED.label()))
                ? table + below
                : "%s%s%nTo train on the result:%n  task: %s%n".formatted(table, below, task());
    }

    String json() {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        root.set("decisions", Json.tree(counts));
        return root.<ObjectNode>set("task", task()).toPrettyString() + "\n";
    }

    /** Returns the {@code task} setting that reads the kept rows. It is JSON, which is also valid in a YAML recipe. */
    private ObjectNode task() {
        ObjectNode task = JsonNodeFactory.instance.objectNode().put("path", kept);
        columns.forEach(task.putObject("columns")::put);
        return task;
    }
}
