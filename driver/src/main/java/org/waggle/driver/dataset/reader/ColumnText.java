package org.waggle.driver.dataset.reader;

import static org.apache.spark.sql.functions.base64;
import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.expr;
import static org.apache.spark.sql.functions.isnan;
import static org.apache.spark.sql.functions.to_json;
import static org.apache.spark.sql.functions.when;

import java.util.Map;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DoubleType;
import org.apache.spark.sql.types.FloatType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.waggle.driver.dataset.reader.ColumnDecoder.Kind;
import org.waggle.driver.dataset.schema.SizeLimit;

/** Converts the columns of a table to the text that {@link ColumnDecoder} reads. */
public final class ColumnText {
    /** The marker that replaces a value above the {@link SizeLimit}, so that the value is never copied. */
    static final String OVERSIZED = "\0waggle: oversized";

    private ColumnText() {}

    /** Returns a field as text, with a marker in place of an oversized value. */
    public static Column of(StructField field) {
        return when(isOversized(field), OVERSIZED).otherwise(text(field));
    }

    /** As {@link #of}, but a struct keeps its null fields. */
    public static Column withNulls(StructField field) {
        return field.dataType() instanceof StructType
                ? when(isOversized(field), OVERSIZED)
                        .otherwise(to_json(col(RowColumns.quoted(field.name())), Map.of("ignoreNullFields", "false")))
                : of(field);
    }

    /** Describes how to decode the text of {@link #of}. */
    public static ColumnDecoder.Column decoded(StructField field) {
        Kind kind = field.metadata().contains(JsonColumns.DIGITS_KEY) ? Kind.DIGITS : kind(field.dataType());
        return new ColumnDecoder.Column(field.name(), kind, JsonColumns.paths(field));
    }

    static Column isOversized(StructField field) {
        return expr(bytes(RowColumns.quoted(field.name()), field.dataType(), 0)).gt(SizeLimit.TEXT_BYTES);
    }

    /** Returns SQL for the size of a value's text and binary data. */
    private static String bytes(String value, DataType type, int depth) {
        if (type instanceof StructType struct) {
            return Stream.of(struct.fields())
                    .map(field -> bytes(value + "." + RowColumns.quoted(field.name()), field.dataType(), depth))
                    .filter(size -> !size.equals("0L"))
                    .reduce((first, second) -> first + " + " + second)
                    .orElse("0L");
        }
        if (type instanceof MapType map) {
            return bytes("map_values(%s)".formatted(value), DataTypes.createArrayType(map.valueType()), depth);
        }
        if (type instanceof ArrayType list) {
            String item = bytes("waggle_item" + depth, list.elementType(), depth + 1);
            return item.equals("0L")
                    ? item
                    : "coalesce(aggregate(%s, 0L, (waggle_sum%2$d, waggle_item%2$d) -> waggle_sum%2$d + %3$s), 0L)"
                            .formatted(value, depth, item);
        }
        if (type instanceof BinaryType) {
            return "coalesce(octet_length(%s) div %d, 0L)".formatted(value, SizeLimit.BINARY_FACTOR);
        }
        return type instanceof StringType ? "coalesce(octet_length(%s), 0L)".formatted(value) : "0L";
    }

    static Column text(StructField field) {
        Column column = col(RowColumns.quoted(field.name()));
        if (isNested(field.dataType())) {
            return to_json(column);
        }
        if (field.dataType() instanceof BinaryType) {
            // Some writers store text as binary. Unlike text, files such as images have NUL bytes.
            Column text = column.cast(DataTypes.StringType);
            return when(text.contains("\0"), base64(column)).otherwise(text);
        }
        // Tables without nulls have NaN in their place.
        boolean isFraction = field.dataType() instanceof DoubleType || field.dataType() instanceof FloatType;
        return (isFraction ? when(isnan(column), null).otherwise(column) : column).cast(DataTypes.StringType);
    }

    /** Recognizes the variant type by its name, because Spark 3.5 has no class for it. */
    public static boolean isVariant(DataType type) {
        return type.typeName().equals("variant");
    }

    private static boolean isNested(DataType type) {
        return type instanceof StructType || type instanceof ArrayType || type instanceof MapType || isVariant(type);
    }

    private static Kind kind(DataType type) {
        if (type instanceof NumericType) {
            return Kind.NUMBER;
        }
        return isNested(type) || type instanceof BooleanType ? Kind.JSON : Kind.TEXT;
    }
}
