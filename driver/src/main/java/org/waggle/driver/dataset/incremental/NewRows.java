package org.waggle.driver.dataset.incremental;

import static org.apache.spark.sql.functions.max;
import static org.apache.spark.sql.functions.not;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.DataTypes;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.NewDataRecipe;
import org.waggle.common.recipe.migration.StoredWatermark;
import org.waggle.common.warning.Warning;

/**
 * Finds the table rows that earlier runs have not consumed, by comparing one column in Spark's sort order for its type.
 *
 * @param now rows dated later are left for a later run, since a watermark beyond it would hide the rows to come
 */
record NewRows(NewDataRecipe.Column rule, Instant now) {
    /** The new rows, if any, the watermark that marks them as consumed, and the rows that were passed over. */
    record Taken(Optional<Dataset<Row>> rows, Watermark watermark, Skipped skipped, List<Warning> warnings) {}

    /**
     * Returns the rows added since the watermark.
     *
     * @throws RunException if the watermark was written under another rule, or the table lacks the column
     */
    Taken since(Optional<Watermark> stored, Dataset<Row> all) {
        stored.ifPresent(before -> before.requireBy(by()));
        WatermarkColumn column = WatermarkColumn.of(all, rule.name(), now);
        StoredWatermark migration = new StoredWatermark(value -> isFuture(column.at(value), all.sparkSession()));
        Optional<Watermark> watermark =
                stored.flatMap(before -> migration.migrated(before.json())).map(json -> Watermark.parse(json, by()));
        Column isNew = watermark
                .map(before -> not(column.isUntil(before.value())))
                .orElse(column.value().isNotNull());
        Optional<String> newest = newest(all.where(isNew.and(not(column.isAfter(now)))), column);
        RowCensus census = RowCensus.take(all, column, now, watermark, newest);
        return new Taken(
                // The upper bound also excludes newer rows that arrive while the table is being read.
                newest.map(last -> all.where(isNew.and(column.isUntil(last)))),
                newest.map(last -> new Watermark(by(), last, new TreeSet<>(), new TreeSet<>(), census.counts()))
                        .or(() -> watermark)
                        .orElse(new Watermark(by(), "", new TreeSet<>())),
                census.skipped(),
                census.warnings(rule.name()));
    }

    private String by() {
        return "column " + rule.name();
    }

    private boolean isFuture(WatermarkColumn constant, SparkSession spark) {
        return spark.range(1)
                .select(constant.isAfter(now.plus(DataIncrement.CLOCK_TOLERANCE)))
                .head()
                .getBoolean(0);
    }

    /** Returns the largest value to read now. */
    private Optional<String> newest(Dataset<Row> rows, WatermarkColumn column) {
        Optional<String> newest = largest(rows, column.value());
        return rule.leaveNewest()
                ? newest.flatMap(last ->
                        largest(rows.where(column.value().lt(column.at(last).value())), column.value()))
                : newest;
    }

    private static Optional<String> largest(Dataset<Row> rows, Column value) {
        return Optional.ofNullable(
                rows.agg(max(value).cast(DataTypes.StringType)).head().getString(0));
    }
}
