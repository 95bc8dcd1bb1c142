package org.waggle.driver.dataset.reader;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.spark.sql.Row;
import org.jspecify.annotations.Nullable;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.SizeLimit;

/**
 * Decodes rows whose typed columns Spark has converted to strings.
 *
 * @param columns the selected columns
 * @param hasStructArguments see {@link RowDecoder#hasStructArguments}
 */
public record ColumnDecoder(List<Column> columns, boolean hasStructArguments) implements RowDecoder {
    private static final ObjectMapper JSON = LineDecoder.JSON;
    private static final Pattern FINITE = Pattern.compile("-?[0-9.]{1,400}(E[-+]?[0-9]{1,3})?");

    /**
     * A column to decode.
     *
     * @param name its name in the file
     * @param jsonPaths the paths within it that hold JSON text; see {@link JsonColumns}
     */
    public record Column(String name, Kind kind, List<String> jsonPaths) implements java.io.Serializable {}

    /** How a column's string is parsed. */
    enum Kind {
        /** Kept as a string. */
        TEXT,
        /** As {@link #TEXT}, but a number in its JSON text keeps its digits, as in the file that it came from. */
        DIGITS,
        /** Parsed as a number, dropping the exponent and trailing zeros that Spark prints for fractional types. */
        NUMBER,
        /** Parsed as JSON. */
        JSON
    }

    @Override
    public JsonNode decode(Row row) throws BadRow {
        ObjectNode node = JSON.createObjectNode();
        for (int i = 0; i < columns.size(); i++) {
            Column column = columns.get(i);
            node.set(column.name(), value(column, row.getString(i)));
        }
        return node;
    }

    private static JsonNode value(Column column, @Nullable String text) throws BadRow {
        if (text == null) {
            return JSON.nullNode();
        }
        if (text.equals(ColumnText.OVERSIZED)) {
            throw new BadRow("column '%s' is %s", column.name(), SizeLimit.EXCEEDED);
        }
        JsonNode value = JsonColumns.parsed(ofKind(column, text), column.jsonPaths());
        // A number reads the same whether or not other rows make its column JSON.
        return value.isNumber() && column.kind() != Kind.DIGITS ? number(value.asText()) : value;
    }

    private static JsonNode ofKind(Column column, String text) throws BadRow {
        return switch (column.kind()) {
            case TEXT, DIGITS -> JSON.getNodeFactory().textNode(text);
            case NUMBER -> number(text);
            case JSON -> tree(column, text);
        };
    }

    static JsonNode number(String text) {
        if (!FINITE.matcher(text).matches()) {
            return JSON.getNodeFactory().textNode(text);
        }
        BigDecimal number = new BigDecimal(text).stripTrailingZeros();
        return DecimalNode.valueOf(number.setScale(Math.max(0, number.scale())));
    }

    private static JsonNode tree(Column column, String text) throws BadRow {
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            throw new BadRow("column '%s' does not match its Spark type (%s)", column.name(), e.getOriginalMessage());
        }
    }
}
