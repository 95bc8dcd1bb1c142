package org.waggle.driver.dataset.incremental;

import static org.apache.spark.sql.functions.coalesce;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.try_to_timestamp;
import static org.apache.spark.sql.functions.unix_micros;
import static org.apache.spark.sql.functions.when;

import java.time.Instant;
import java.util.Arrays;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.waggle.common.failure.RunException;

/**
 * The column by which a series tells a table's new rows.
 *
 * @param value the column as a watermark stores it. Timestamps are in microseconds, because their text depends on
 *     Spark's time zone
 * @param type the column's type in the table
 */
record WatermarkColumn(Column value, DataType type) {
    /** Spark would also take a bare number for a year. */
    private static final String ISO_DATE = "^[0-9]{4}-[0-9]{2}-[0-9]{2}";

    /**
     * Finds a table's column.
     *
     * @throws RunException if the table lacks it
     */
    static WatermarkColumn of(Dataset<Row> table, String name) {
        StructField field = Arrays.stream(table.schema().fields())
                .filter(each -> each.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> RunException.input(
                        "Unknown column: %s of scheduled.new-data (the table has %s)",
                        name, String.join(", ", table.schema().fieldNames())));
        Column column = table.col("`" + field.name().replace("`", "``") + "`");
        return new WatermarkColumn(
                field.dataType().equals(DataTypes.TimestampType) ? unix_micros(column) : column, field.dataType());
    }

    /** Returns a column that has a watermark's value in every row. */
    WatermarkColumn at(String stored) {
        return new WatermarkColumn(
                lit(stored).cast(type.equals(DataTypes.TimestampType) ? DataTypes.LongType : type), type);
    }

    /** Returns the condition that the column is at most a watermark's value. */
    Column isUntil(String stored) {
        return value.leq(at(stored).value());
    }

    /** Returns the condition that the column has a later time. A number is no time, since its unit is unknown. */
    Column isAfter(Instant time) {
        long micros = time.getEpochSecond() * 1_000_000 + time.getNano() / 1000;
        return coalesce(micros().gt(micros), lit(false));
    }

    private Column micros() {
        if (type.equals(DataTypes.TimestampType)) {
            return value;
        }
        if (type.equals(DataTypes.DateType) || type.equals(DataTypes.TimestampNTZType)) {
            return unix_micros(value.cast(DataTypes.TimestampType));
        }
        return type.equals(DataTypes.StringType)
                ? when(
                        value.rlike(ISO_DATE),
                        unix_micros(try_to_timestamp(value).cast(DataTypes.TimestampType)))
                : lit(null).cast(DataTypes.LongType);
    }
}
