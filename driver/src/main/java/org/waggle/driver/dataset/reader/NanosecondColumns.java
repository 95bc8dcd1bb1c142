package org.waggle.driver.dataset.reader;

import static org.apache.spark.sql.functions.call_function;
import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.expr;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.pmod;
import static org.apache.spark.sql.functions.timestamp_micros;
import static org.apache.spark.sql.functions.transform;
import static org.apache.spark.sql.functions.transform_values;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimeUnit;
import org.apache.parquet.schema.MessageType;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/**
 * The nanosecond timestamps of a Parquet file, which pandas writes and Spark reads only as integers. Their paths have
 * the form that {@link JsonColumns} describes.
 *
 * @param instants the paths of timestamps in UTC
 * @param local the paths of timestamps without a time zone
 */
public record NanosecondColumns(Set<String> instants, Set<String> local) {
    /** The setting without which Spark refuses such timestamps, even in unused columns. */
    public static final String AS_INTEGERS = "spark.sql.legacy.parquet.nanosAsLong";

    private static final String MAP_VALUES = "key_value\nvalue\n";

    /** Finds them in a file's schema. */
    public static NanosecondColumns of(MessageType file) {
        return new NanosecondColumns(
                paths(file, LogicalTypeAnnotation.timestampType(true, TimeUnit.NANOS)),
                paths(file, LogicalTypeAnnotation.timestampType(false, TimeUnit.NANOS)));
    }

    private static Set<String> paths(MessageType file, LogicalTypeAnnotation wanted) {
        return Set.copyOf(ParquetFiles.paths(file, "", wanted).toList());
    }

    /** Converts the integers back to timestamps, rounded down to microseconds. */
    public Dataset<Row> restore(Dataset<Row> rows) {
        Map<String, Column> restored = new HashMap<>();
        for (StructField field : rows.schema().fields()) {
            String path = field.name() + "\n";
            if (isWithin(path)) {
                restored.put(field.name(), restore(col(RowColumns.quoted(field.name())), field.dataType(), path));
            }
        }
        return restored.isEmpty() ? rows : rows.withColumns(restored);
    }

    private boolean isWithin(String path) {
        return Stream.concat(instants.stream(), local.stream()).anyMatch(each -> each.startsWith(path));
    }

    private Column restore(Column value, DataType type, String path) {
        if (!isWithin(path)) {
            return value;
        }
        if (type instanceof ArrayType list) {
            return transform(value, item -> restore(item, list.elementType(), path));
        }
        if (type instanceof MapType map) {
            return transform_values(value, (key, item) -> restore(item, map.valueType(), path + MAP_VALUES));
        }
        if (type instanceof StructType struct) {
            Column result = value;
            for (StructField field : struct.fields()) {
                Column inner = restore(value.getField(field.name()), field.dataType(), path + field.name() + "\n");
                result = result.withField(RowColumns.quoted(field.name()), inner);
            }
            return result;
        }
        Column micros = call_function("div", value.minus(pmod(value, lit(1000))), lit(1000));
        return instants.contains(path)
                ? timestamp_micros(micros)
                : expr("TIMESTAMP_NTZ '1970-01-01 00:00:00'")
                        .plus(expr("INTERVAL '0.000001' SECOND").multiply(micros));
    }
}
