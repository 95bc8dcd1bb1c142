package org.waggle.driver.dataset.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.waggle.common.storage.Json;

/**
 * A text with {@code {column}} placeholders, which {@code task.columns} accepts in place of a column's name. As in
 * Python's {@code str.format}, a doubled brace stands for itself. So do braces that are empty or hold a quote or a
 * colon, as those of JSON do.
 */
public final class ColumnTemplate {
    private static final Pattern PART = Pattern.compile("\\{\\{|}}|\\{([^{}\"':\\s][^{}\"':\\n]*+)}");

    private ColumnTemplate() {}

    /** Returns whether a value of {@code task.columns} has a placeholder. */
    public static boolean is(String name) {
        return name.indexOf('{') >= 0 && !placeholders(name).isEmpty();
    }

    /** Returns the column paths that a value of {@code task.columns} reads: its placeholders, or else itself. */
    public static List<String> paths(String name) {
        return is(name) ? placeholders(name) : List.of(name);
    }

    private static List<String> placeholders(String template) {
        return PART.matcher(template)
                .results()
                .map(part -> part.group(1))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    /** Fills a template with a row's values, which are not searched for placeholders themselves. */
    static JsonNode filled(JsonNode row, String template) throws BadRow {
        Map<String, String> texts = new HashMap<>();
        for (String path : placeholders(template)) {
            texts.put(path, text(row, path));
        }
        return new TextNode(filled(template, texts));
    }

    /** Fills a template, given the text for each of its {@link #paths}. */
    public static String filled(String template, Map<String, String> texts) {
        return PART.matcher(template)
                .replaceAll(part -> Matcher.quoteReplacement(
                        part.group(1) == null ? part.group().substring(1) : texts.getOrDefault(part.group(1), "")));
    }

    /** Returns a template with another column in each of its placeholders. */
    public static String renamed(String template, String column) {
        return PART.matcher(template)
                .replaceAll(
                        part -> Matcher.quoteReplacement(part.group(1) == null ? part.group() : "{" + column + "}"));
    }

    /** Returns whether a text may be the result of filling a template. */
    public static boolean fits(String template, String text) {
        String gap = "\0";
        String marked =
                filled(template, placeholders(template).stream().collect(Collectors.toMap(path -> path, path -> gap)));
        return Pattern.matches("(?s)" + Pattern.quote(marked).replace(gap, "\\E.*\\Q"), text);
    }

    private static String text(JsonNode row, String path) throws BadRow {
        if (ColumnPath.value(row, path).isMissingNode()) {
            throw new BadRow(
                    "%s, which a template in task.columns names; for literal braces, write {{%s}}",
                    ColumnPath.missing(row, path).reason(), path);
        }
        JsonNode value = RowValues.present(row, path);
        return value.isValueNode() ? value.asText() : spaced(value);
    }

    /** Writes JSON with the spaces of Python's {@code json.dumps}, which is how prompts usually show a list. */
    private static String spaced(JsonNode value) {
        if (value.isObject()) {
            return value.properties().stream()
                    .map(field -> new TextNode(field.getKey()) + ": " + spaced(field.getValue()))
                    .collect(Collectors.joining(", ", "{", "}"));
        }
        return value.isArray()
                ? Json.elements(value).map(ColumnTemplate::spaced).collect(Collectors.joining(", ", "[", "]"))
                : value.toString();
    }
}
