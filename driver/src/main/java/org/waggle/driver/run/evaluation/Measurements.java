package org.waggle.driver.run.evaluation;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.waggle.driver.train.stage.heldout.Measurement;

/** Formats measurements as a text table or JSON. */
public final class Measurements {
    private static final int WIDTH = 32;
    private static final Set<Character.UnicodeScript> WIDE =
            Set.of(Character.UnicodeScript.HAN, Character.UnicodeScript.HIRAGANA, Character.UnicodeScript.KATAKANA);

    private Measurements() {}

    /** Returns one line per metric, in map order, such as {@code pass@1 0.4350 ± 0.0123}. */
    public static String table(Map<String, Measurement> measured) {
        int longest =
                measured.keySet().stream().mapToInt(Measurements::columns).max().orElse(0);
        int width = Math.max(WIDTH, longest);
        StringBuilder lines = new StringBuilder();
        measured.forEach((name, value) -> lines.append(String.format(
                Locale.ROOT,
                "%s%s %.4f ± %.4f%n",
                name,
                " ".repeat(width - columns(name)),
                value.mean(),
                value.standardError())));
        return lines.toString();
    }

    /** Returns a text's width in terminal columns. Chinese and Japanese characters take two. */
    private static int columns(String text) {
        return text.codePoints()
                .map(character -> WIDE.contains(Character.UnicodeScript.of(character)) ? 2 : 1)
                .sum();
    }

    /** Returns only the unrounded means, as JSON such as {@code {"accuracy": 0.20496894409937888, …}}. */
    public static String means(SortedMap<String, Measurement> measured) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        measured.forEach((name, value) -> root.put(name, value.mean()));
        return root.toPrettyString() + System.lineSeparator();
    }

    /** Returns JSON such as {@code {"pass@1": {"mean": 0.435, "standard_error": 0.0123}, …}}. */
    public static String json(SortedMap<String, Measurement> measured) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        measured.forEach((name, value) ->
                root.putObject(name).put("mean", value.mean()).put("standard_error", value.standardError()));
        return root.toPrettyString() + System.lineSeparator();
    }
}
