package org.waggle.driver.dataset.source;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.struct;
import static org.apache.spark.sql.functions.to_json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.executor.task.RowTask;

/**
 * Keeps the exact values and types of a table's row, which {@link ColumnDecoder} simplifies.
 *
 * @param decoder reads the simplified columns
 * @param schema the Spark schema of the exact values, as JSON
 */
public record TypedRow(RowDecoder decoder, String schema) implements RowDecoder {
    /** Name of {@link #column}. */
    public static final String VALUES = "waggle_values";

    private static final String MICROSECONDS = "yyyy-MM-dd'T'HH:mm:ss.SSSSSS";

    static TypedRow of(RowDecoder decoder, StructType table) {
        return new TypedRow(decoder, schema(table));
    }

    /** Returns the schema of the values in {@link #column}, as JSON. */
    public static String schema(StructType table) {
        // Comments and other metadata would be repeated in every row.
        StructField[] fields = fields(table)
                .map(field -> DataTypes.createStructField(field.name(), field.dataType(), true))
                .toArray(StructField[]::new);
        return new StructType(fields).json();
    }

    /** Returns the column that {@link #typed} reads. */
    public static Column column(StructType table) {
        Column[] columns =
                fields(table).map(field -> col(Source.quoted(field.name()))).toArray(Column[]::new);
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

    /** Returns {@link RowDecoder#typed} for a schema and a value of {@link #column}. */
    public static ObjectNode typed(String schema, String values) {
        return JsonNodeFactory.instance
                .objectNode()
                .putRawValue("schema", new RawValue(schema))
                .putRawValue("values", new RawValue(values));
    }
}
