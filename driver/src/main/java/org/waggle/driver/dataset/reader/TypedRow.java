package org.waggle.driver.dataset.reader;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.not;
import static org.apache.spark.sql.functions.struct;
import static org.apache.spark.sql.functions.to_json;
import static org.apache.spark.sql.functions.when;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Keeps the exact values and types of a table's row, which {@link ColumnDecoder} simplifies.
 *
 * @param decoder reads the simplified columns
 * @param schema the Spark schema of the exact values, as JSON
 */
public record TypedRow(RowDecoder decoder, String schema) implements RowDecoder.Wrapper {
    /** The name of the Spark column that {@link #column} builds. */
    public static final String VALUES = "waggle_values";

    private static final String MICROSECONDS = "yyyy-MM-dd'T'HH:mm:ss.SSSSSS";

    /** Wraps a decoder of a table's rows, which must include {@link #column}. */
    public static TypedRow of(RowDecoder decoder, StructType table) {
        return new TypedRow(decoder, schema(table));
    }

    /** Returns the schema of the values in {@link #column}, as JSON. */
    public static String schema(StructType table) {
        // Comments and other metadata would be repeated in every row.
        StructField[] fields = fields(table)
                .map(field -> JsonColumns.marked(field, JsonColumns.paths(field)))
                .toArray(StructField[]::new);
        return new StructType(fields).json();
    }

    /** Returns a Spark column that holds a row's exact values as one JSON object, for {@link #typed} to read. */
    public static Column column(StructType table) {
        // The decoder refuses a row with an oversized value.
        Column[] columns = fields(table)
                .map(field -> when(not(ColumnText.isOversized(field)), col(RowColumns.quoted(field.name())))
                        .as(field.name()))
                .toArray(Column[]::new);
        return to_json(
                        struct(columns),
                        Map.of(
                                "ignoreNullFields",
                                "false",
                                "timestampFormat",
                                MICROSECONDS,
                                "timestampNTZFormat",
                                MICROSECONDS))
                .as(VALUES);
    }

    private static Stream<StructField> fields(StructType table) {
        return Stream.of(table.fields()).filter(field -> !field.name().equals(RowTask.PROMPT));
    }

    @Override
    public JsonNode decode(Row row) throws BadRow {
        return decoder.decode(row);
    }

    @Override
    public ObjectNode typed(Row row) {
        return typed(schema, row.getAs(VALUES));
    }

    /**
     * Builds the result of {@link RowDecoder#typed} from two JSON texts: a Spark schema, and one row's value of
     * {@link #column}.
     */
    public static ObjectNode typed(String schema, String values) {
        return JsonNodeFactory.instance
                .objectNode()
                .putRawValue("schema", new RawValue(schema))
                .putRawValue(
                        "values", new RawValue(schema.contains(JsonColumns.KEY) ? parsed(schema, values) : values));
    }

    private static String parsed(String schema, String values) {
        try {
            ObjectNode row = (ObjectNode) LineDecoder.JSON.readTree(values);
            for (JsonNode field : LineDecoder.JSON.readTree(schema).path("fields")) {
                String name = field.path("name").asText();
                List<String> paths = Json.elements(field.path("metadata").path(JsonColumns.KEY))
                        .map(JsonNode::asText)
                        .toList();
                row.replace(name, JsonColumns.parsed(row.path(name), paths));
            }
            return row.toString();
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Cannot read the JSON that Spark wrote for a row", e);
        }
    }
}
