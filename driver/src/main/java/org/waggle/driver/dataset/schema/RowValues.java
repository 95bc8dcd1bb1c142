package org.waggle.driver.dataset.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.waggle.common.storage.CellJson;
import org.waggle.common.storage.Json;

/** Reads and validates the values of dataset rows. */
public final class RowValues {
    private RowValues() {}

    /** Returns a column's value, which must be present and non-null. */
    public static JsonNode present(JsonNode row, String column) throws BadRow {
        JsonNode value = ColumnPath.value(row, column);
        if (value.isMissingNode()) {
            throw ColumnPath.missing(row, column);
        }
        if (value.isNull()) {
            throw new BadRow("column '%s' is null", column);
        }
        return value;
    }

    /** Returns a column's value, or empty if it is missing or null. */
    public static Optional<JsonNode> optional(JsonNode row, String column) throws BadRow {
        JsonNode value = ColumnPath.value(row, column);
        return value.isMissingNode() || value.isNull() ? Optional.empty() : Optional.of(value);
    }

    /** Returns a column's value, which must be a non-blank string. */
    public static String text(JsonNode row, String column) throws BadRow {
        JsonNode value = present(row, column);
        if (!value.isTextual()) {
            throw new BadRow("column '%s' is %s (must be text)", column, kind(value));
        }
        if (value.textValue().isBlank()) {
            throw new BadRow("column '%s' is empty", column);
        }
        return value.textValue();
    }

    /** Returns a required value of any type, formatted by {@link #shown}. */
    public static String any(JsonNode row, String column) throws BadRow {
        return shown(present(row, column));
    }

    /** Formats a string, number or boolean as plain text, and a list or object as JSON. */
    public static String shown(JsonNode value) {
        return value.isValueNode() ? value.asText() : value.toString();
    }

    /** Returns the keys of an object, in order. */
    public static List<String> names(JsonNode row) {
        List<String> names = new ArrayList<>();
        row.fieldNames().forEachRemaining(names::add);
        return names;
    }

    /** Describes the type of a value for a message, such as "a list". */
    public static String kind(JsonNode value) {
        return switch (value.getNodeType()) {
            case ARRAY -> "a list";
            case OBJECT -> "an object";
            case STRING -> "text";
            case NUMBER -> "a number";
            case BOOLEAN -> "a boolean";
            case NULL -> "null";
            default -> "nothing";
        };
    }

    /** Whether a value is missing, null, blank text or an empty list or object. */
    public static boolean isEmpty(JsonNode value) {
        return value.isContainerNode()
                ? value.isEmpty()
                : value.isNull() || value.asText().isBlank();
    }

    /** Parses a value that may be JSON text, as may each item if it is a list. */
    public static JsonNode parsedWithItems(JsonNode value) {
        JsonNode parsed = CellJson.parsed(value);
        return parsed instanceof ArrayNode list
                ? list.arrayNode()
                        .addAll(Json.elements(list).map(CellJson::parsed).toList())
                : parsed;
    }

    static boolean startsLikeList(JsonNode value) {
        return value.asText().stripLeading().startsWith("[");
    }
}
