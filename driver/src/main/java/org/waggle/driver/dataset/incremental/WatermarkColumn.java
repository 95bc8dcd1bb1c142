package org.waggle.driver.dataset.incremental;

import static org.apache.spark.sql.functions.coalesce;
import static org.apache.spark.sql.functions.count_if;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.try_to_timestamp;
import static org.apache.spark.sql.functions.unix_micros;
import static org.apache.spark.sql.functions.when;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StructField;
import org.waggle.common.failure.RunException;
import org.waggle.driver.dataset.reader.RowColumns;
import org.waggle.driver.dataset.unread.ColumnName;

/**
 * The column by which a series tells a table's new rows.
 *
 * @param value the column as a watermark stores it. Timestamps are in microseconds, because their text depends on
 *     Spark's time zone
 * @param type the column's type in the table
 * @param microsPerUnit the unit of a number that counts time since 1970; 0 for any other column
 */
record WatermarkColumn(Column value, DataType type, double microsPerUnit) {
    /** Seconds, milliseconds, microseconds and nanoseconds, in microseconds. */
    private static final List<Double> UNITS = List.of(1e6, 1e3, 1.0, 1e-3);

    private static final Duration RECENT = Duration.ofDays(365);

    /** Spark would also take a bare number for a year. */
    private static final String ISO_DATE = "^[0-9]{4}-[0-9]{2}-[0-9]{2}";

    /**
     * Finds a table's column.
     *
     * @throws RunException if the table lacks it
     */
    static WatermarkColumn of(Dataset<Row> table, String name, Instant now) {
        StructField field = Arrays.stream(table.schema().fields())
                .filter(each -> each.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> RunException.input(
                        "Unknown column: %s of scheduled.new-data (the table has %s)",
                        name, String.join(", ", table.schema().fieldNames())));
        Column column = table.col(RowColumns.quoted(field.name()));
        return new WatermarkColumn(
                field.dataType().equals(DataTypes.TimestampType) ? unix_micros(column) : column,
                field.dataType(),
                field.dataType() instanceof NumericType && ColumnName.of(name).isTime() ? unit(table, column, now) : 0);
    }

    /**
     * Returns the unit in which some of the numbers lie in the past year, or 0. A name alone would mistake 2026013123,
     * an hour, for a second in 2034; a value alone would mistake a large id for a time.
     */
    private static double unit(Dataset<Row> table, Column numbers, Instant now) {
        Row recent = table.select(UNITS.stream()
                        .map(unit -> count_if(numbers.multiply(unit).between(micros(now.minus(RECENT)), micros(now))))
                        .toArray(Column[]::new))
                .head();
        return IntStream.range(0, UNITS.size())
                .filter(i -> recent.getLong(i) > 0)
                .mapToDouble(UNITS::get)
                .findFirst()
                .orElse(0);
    }

    /** Returns a column that has a watermark's value in every row. */
    WatermarkColumn at(String stored) {
        return new WatermarkColumn(
                lit(stored).cast(type.equals(DataTypes.TimestampType) ? DataTypes.LongType : type),
                type,
                microsPerUnit);
    }

    /** Returns the condition that the column is at most a watermark's value. */
    Column isUntil(String stored) {
        return value.leq(at(stored).value());
    }

    /** Returns the condition that the column has a later time. */
    Column isAfter(Instant time) {
        return coalesce(micros().gt(micros(time)), lit(false));
    }

    private static long micros(Instant time) {
        return time.getEpochSecond() * 1_000_000 + time.getNano() / 1000;
    }

    private Column micros() {
        if (microsPerUnit > 0) {
            return value.multiply(microsPerUnit);
        }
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
