package org.waggle.driver.dataset.incremental;

import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.max;
import static org.apache.spark.sql.functions.unix_micros;

import java.util.Arrays;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.NewDataRecipe;

/**
 * Finds the table rows that earlier runs have not consumed, by comparing one column in Spark's sort order for its type.
 */
record NewRows(NewDataRecipe.Column rule) {
    /** The new rows, if any, and the watermark that marks them as consumed. */
    record Taken(Optional<Dataset<Row>> rows, Watermark watermark) {}

    /**
     * Returns the rows added since the watermark.
     *
     * @throws RunException if the watermark was written under another rule, or the table lacks the column
     */
    Taken since(Optional<Watermark> watermark, Dataset<Row> all) {
        String by = "column " + rule.name();
        watermark.ifPresent(before -> before.requireBy(by));
        Column value = value(all);
        DataType type = all.select(value).schema().fields()[0].dataType();
        Dataset<Row> rows = watermark
                .map(before -> all.where(value.gt(lit(before.value()).cast(type))))
                .orElse(all.where(value.isNotNull()));
        Optional<String> newest = largest(rows, value);
        if (rule.leaveNewest() && newest.isPresent()) {
            rows = rows.where(value.lt(lit(newest.get()).cast(type)));
            newest = largest(rows, value);
        } else if (newest.isPresent()) {
            // Exclude newer rows that arrive while the table is being read.
            rows = rows.where(value.leq(lit(newest.get()).cast(type)));
        }
        if (newest.isEmpty()) {
            return new Taken(Optional.empty(), watermark.orElse(new Watermark(by, "", new TreeSet<>())));
        }
        return new Taken(Optional.of(rows), new Watermark(by, newest.get(), new TreeSet<>()));
    }

    /**
     * Returns the watermark column. Timestamps become microseconds, because their text depends on Spark's time zone.
     */
    private Column value(Dataset<Row> table) {
        StructField field = Arrays.stream(table.schema().fields())
                .filter(each -> each.name().equalsIgnoreCase(rule.name()))
                .findFirst()
                .orElseThrow(() -> RunException.input(
                        "Unknown column: %s of scheduled.new-data (the table has %s)",
                        rule.name(), String.join(", ", table.schema().fieldNames())));
        Column column = table.col("`" + field.name().replace("`", "``") + "`");
        return field.dataType().equals(DataTypes.TimestampType) ? unix_micros(column) : column;
    }

    private static Optional<String> largest(Dataset<Row> rows, Column value) {
        return Optional.ofNullable(
                rows.agg(max(value).cast(DataTypes.StringType)).head().getString(0));
    }
}
