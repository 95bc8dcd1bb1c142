package org.waggle.driver.dataset.schema;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.CharMatcher;
import java.text.Normalizer;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.waggle.common.storage.CellJson;

/**
 * Resolves column names from a recipe. It tries an exact match, then a match that ignores case and surrounding
 * whitespace, then a dotted path into nested values, such as {@code reward_model.ground_truth} or
 * {@code answers.text.0}; {@code items.*.name} lists a field of all items. Column names may contain dots, so the
 * longest matching prefix wins.
 */
public final class ColumnPath {
    private static final ObjectMapper JSON = JsonMapper.builder(SizeLimit.jsonFactory())
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .build();
    private static final Pattern INDEX = Pattern.compile("[0-9]{1,9}");

    private static final String EVERY_ITEM = "*.";
    private static final char BYTE_ORDER_MARK = '\uFEFF';
    private static final CharMatcher BLANK = CharMatcher.forPredicate(
            letter -> Character.isWhitespace(letter) || Character.isSpaceChar(letter) || letter == BYTE_ORDER_MARK);

    private ColumnPath() {}

    /**
     * A path split into its leading column and the remainder.
     *
     * @param column the column's name in the file
     * @param rest the path within the column; empty for the whole column
     */
    public record Step(String column, String rest) {}

    /** Returns a path up to its first dot. */
    public static String root(String path) {
        return path.replaceFirst("(?s)\\..*", "");
    }

    /** Returns what follows a path's last dot, or the path if it has none. */
    public static String leaf(String path) {
        return path.substring(path.lastIndexOf('.') + 1);
    }

    /** Returns the column that a path starts with, if any. */
    public static Optional<Step> step(Collection<String> columns, String name) throws BadRow {
        int end = name.length();
        while (end > 0) {
            Optional<String> column = column(columns, name.substring(0, end));
            if (column.isPresent()) {
                return Optional.of(new Step(column.get(), name.substring(Math.min(end + 1, name.length()))));
            }
            end = name.lastIndexOf('.', end - 1);
        }
        return Optional.empty();
    }

    private static Optional<String> column(Collection<String> columns, String name) throws BadRow {
        if (columns.contains(name)) {
            return Optional.of(name);
        }
        String letters = letters(name);
        List<String> like = columns.stream()
                .filter(column -> letters(column).equalsIgnoreCase(letters))
                .toList();
        if (like.size() > 1) {
            throw new BadRow("column '%s' could be any of '%s' (use the exact name)", name, String.join("', '", like));
        }
        return like.stream().findFirst();
    }

    private static String letters(String name) {
        return Normalizer.normalize(BLANK.trimFrom(name), Normalizer.Form.NFC);
    }

    /** Returns the row's value at a path, or a missing node if there is none; or fills a {@link ColumnTemplate}. */
    public static JsonNode value(JsonNode row, String name) throws BadRow {
        if (row.has(name)) {
            return row.get(name);
        }
        if (ColumnTemplate.is(name)) {
            return ColumnTemplate.filled(row, name);
        }
        JsonNode value = row;
        String rest = name;
        while (!rest.isEmpty() && !value.isNull()) {
            JsonNode opened = opened(value);
            if (opened.isArray() && rest.startsWith(EVERY_ITEM)) {
                return ofEveryItem(opened, rest.substring(EVERY_ITEM.length()));
            }
            Optional<Step> step = opened.isArray() ? item(rest) : step(RowValues.names(opened), rest);
            if (step.isEmpty()) {
                return MissingNode.getInstance();
            }
            String column = step.get().column();
            value = opened.isArray() ? opened.path(Integer.parseInt(column)) : opened.path(column);
            rest = step.get().rest();
        }
        return value;
    }

    private static JsonNode ofEveryItem(JsonNode list, String name) throws BadRow {
        ArrayNode values = JSON.createArrayNode();
        for (JsonNode item : list) {
            JsonNode value = value(item, name);
            if (!RowValues.isEmpty(value)) {
                values.add(value);
            }
        }
        return values.isEmpty() ? MissingNode.getInstance() : values;
    }

    /**
     * Replaces the value at a path, in place. JSON text on the way stays text.
     *
     * @param parent a row, or a list or object inside one, that has the path
     */
    public static void replace(JsonNode parent, String name, JsonNode value) throws BadRow {
        Step step = (parent.isArray() ? item(name) : step(RowValues.names(parent), name)).orElseThrow();
        JsonNode replacement = value;
        if (!step.rest().isEmpty()) {
            JsonNode child = value(parent, step.column());
            JsonNode opened = opened(child);
            replace(opened, step.rest(), value);
            replacement = child.isTextual() ? new TextNode(opened.toString()) : opened;
        }
        if (parent instanceof ArrayNode list) {
            list.set(Integer.parseInt(step.column()), replacement);
        } else {
            ((ObjectNode) parent).set(step.column(), replacement);
        }
    }

    /** Returns the error for a path that the row lacks, listing what the row has instead. */
    public static BadRow missing(JsonNode row, String name) throws BadRow {
        Optional<Step> step = step(RowValues.names(row), name);
        if (step.isEmpty()) {
            return new BadRow("it has no column '%s' (it has: %s)", name, listed(RowValues.names(row)));
        }
        String column = step.get().column();
        JsonNode opened = opened(row.path(column));
        return opened.isContainerNode()
                ? new BadRow(
                        "column '%s' has no '%s' (it has: %s)",
                        column,
                        step.get().rest(),
                        opened.isArray() ? opened.size() + " items" : String.join(", ", RowValues.names(opened)))
                : new BadRow(
                        "column '%s' is %s (must be JSON that has '%s')",
                        column, RowValues.kind(row.path(column)), step.get().rest());
    }

    /** Returns whether Waggle added a column, so that no message may name it. */
    public static boolean isInternal(String column) {
        return column.startsWith("waggle_");
    }

    /** Lists the user's columns for a message. */
    public static String listed(Collection<String> columns) {
        return String.join(
                ", ", columns.stream().filter(name -> !isInternal(name)).toList());
    }

    private static Optional<Step> item(String name) {
        int dot = name.indexOf('.');
        String index = dot < 0 ? name : name.substring(0, dot);
        return INDEX.matcher(index).matches()
                ? Optional.of(new Step(index, dot < 0 ? "" : name.substring(dot + 1)))
                : Optional.empty();
    }

    /**
     * Parses a string that contains JSON or a Python literal, so that paths can descend into it. Other values are
     * returned unchanged.
     */
    private static JsonNode opened(JsonNode value) {
        if (!value.isTextual()) {
            return value;
        }
        try {
            return JSON.readTree(value.textValue());
        } catch (JsonProcessingException e) {
            return CellJson.parsed(value);
        }
    }
}
