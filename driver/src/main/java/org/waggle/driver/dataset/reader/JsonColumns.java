package org.waggle.driver.dataset.reader;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.concat;
import static org.apache.spark.sql.functions.from_json;
import static org.apache.spark.sql.functions.lit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.Metadata;
import org.apache.spark.sql.types.MetadataBuilder;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/**
 * Finds the values of a table that are JSON text. A Spark type would give all rows the same keys, key order and number
 * types; as text, each row keeps its own.
 *
 * <p>The field metadata {@value #KEY} lists where such text is: the empty string for the column itself, or the names of
 * nested fields with a line break after each. Lists on the way need no name.
 */
public final class JsonColumns {
    static final String KEY = "waggle.json";

    /** Marks JSON text whose numbers keep the digits that a file gave them. Its value is the type in a result. */
    static final String DIGITS_KEY = "waggle.digits";

    private JsonColumns() {}

    /** Returns a column as JSON text in which {@code 4.0} and {@code 19.90} stay as they are written. */
    public static StructField withDigits(StructField field) {
        Metadata marks = new MetadataBuilder()
                .withMetadata(ofText(field.name()).metadata())
                .putString(DIGITS_KEY, field.dataType().json())
                .build();
        return DataTypes.createStructField(field.name(), DataTypes.StringType, true, marks);
    }

    /** Returns the type of a column's values, which is not text just because they keep their digits. */
    public static DataType ownType(StructField field) {
        return field.metadata().contains(DIGITS_KEY)
                ? DataType.fromJson(field.metadata().getString(DIGITS_KEY))
                : field.dataType();
    }

    /** Gives the columns of {@link #withDigits} their own types back, once prompts and rewards have read them. */
    public static Dataset<Row> restored(Dataset<Row> rows) {
        Dataset<Row> result = rows;
        for (StructField field : rows.schema().fields()) {
            DataType type = ownType(field);
            if (!type.equals(field.dataType())) {
                // Spark parses only objects and lists.
                Column object = concat(lit("{\"value\":"), col(RowColumns.quoted(field.name())), lit("}"));
                Column value =
                        from_json(object, new StructType().add("value", type)).getField("value");
                MetadataBuilder others = new MetadataBuilder().withMetadata(field.metadata());
                result = result.withColumn(
                        field.name(),
                        value.as(
                                field.name(),
                                others.remove(KEY).remove(DIGITS_KEY).build()));
            }
        }
        return result;
    }

    /** Returns the paths within a field that are marked as JSON text. */
    public static List<String> paths(StructField field) {
        return field.metadata().contains(KEY) ? List.of(field.metadata().getStringArray(KEY)) : List.of();
    }

    /** Returns a column whose values are JSON text. */
    public static StructField ofText(String name) {
        return marked(DataTypes.createStructField(name, DataTypes.StringType, true), List.of(""));
    }

    /** Returns a copy of the field whose metadata marks the given paths as JSON text. Any other metadata is dropped. */
    static StructField marked(StructField field, List<String> paths) {
        MetadataBuilder metadata = new MetadataBuilder();
        if (!paths.isEmpty()) {
            metadata.putStringArray(KEY, paths.toArray(String[]::new));
        }
        return DataTypes.createStructField(field.name(), field.dataType(), true, metadata.build());
    }

    /** Parses the JSON text at the paths, in place. Text that is not JSON stays text. */
    static JsonNode parsed(JsonNode value, List<String> paths) {
        JsonNode result = value;
        for (String path : paths) {
            result = parsed(result, path);
        }
        return result;
    }

    private static JsonNode parsed(JsonNode value, String path) {
        if (value instanceof ArrayNode list) {
            for (int i = 0; i < list.size(); i++) {
                list.set(i, parsed(list.get(i), path));
            }
        } else if (value instanceof ObjectNode object && !path.isEmpty()) {
            String name = path.substring(0, path.indexOf('\n'));
            if (object.has(name)) {
                object.set(name, parsed(object.get(name), path.substring(name.length() + 1)));
            }
        } else if (value.isTextual() && path.isEmpty() && !value.textValue().isBlank()) {
            try {
                return LineDecoder.JSON.readTree(value.textValue());
            } catch (JsonProcessingException e) {
                return value;
            }
        }
        return value;
    }
}
