package org.waggle.driver.dataset.incremental;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.count;
import static org.apache.spark.sql.functions.explode;
import static org.apache.spark.sql.functions.greatest;
import static org.apache.spark.sql.functions.least;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.row_number;
import static org.apache.spark.sql.functions.sequence;
import static org.apache.spark.sql.functions.sum;
import static org.apache.spark.sql.functions.xxhash64;

import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.expressions.Window;
import org.apache.spark.sql.types.DataTypes;
import org.waggle.common.storage.LiteralPaths;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.reader.RowColumns;
import org.waggle.driver.dataset.source.RowChoice;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.files.CountedParquet;

/**
 * How often each content occurs in some rows. The counts stay on the executors.
 *
 * @param counts a row for each of the {@link RowKeys} that occurs, with its number of copies
 */
public record ContentCounts(Dataset<Row> counts) {
    private static final String KEY = RowValue.COLUMN;
    private static final String COPIES = "waggle_copies";
    private static final String OTHER = "waggle_other";

    /** Counts a source's rows. */
    public static ContentCounts of(Source source, RowKeys keys) {
        return of(keys.of(source).addedTo(source));
    }

    private static ContentCounts of(Dataset<Row> keyed) {
        return new ContentCounts(keyed.groupBy(KEY).agg(count(lit(1)).as(COPIES)));
    }

    /** Opens the counts that are {@link #stored} in a folder. */
    static ContentCounts read(SparkSession spark, Path folder) {
        new CountedParquet(HadoopSettings.storage(spark), folder).requireIntact();
        return new ContentCounts(
                spark.read().schema("%s string, %s long".formatted(KEY, COPIES)).parquet(LiteralPaths.glob(folder)));
    }

    /** Replaces a folder with these counts, and returns them as read from it. They then no longer follow the data. */
    ContentCounts stored(Path folder) {
        Storage storage = HadoopSettings.storage(counts.sparkSession());
        storage.delete(folder);
        new CountedParquet(storage, folder).write(counts);
        return read(counts.sparkSession(), folder);
    }

    /** Returns the number of rows, repeats included. */
    long rows() {
        Row total = counts.agg(sum(COPIES)).first();
        return total.isNullAt(0) ? 0 : total.getLong(0);
    }

    /** Returns the copies that the other rows lack. */
    ContentCounts without(ContentCounts others) {
        return combined(others, Column::minus);
    }

    /** Returns the copies that the other rows have too. */
    ContentCounts among(ContentCounts others) {
        return combined(others, (own, other) -> least(own, other));
    }

    /** Returns the copies that either has. */
    public ContentCounts or(ContentCounts others) {
        return combined(others, (own, other) -> greatest(own, other));
    }

    /** Returns one copy of each content. */
    public ContentCounts distinct() {
        return new ContentCounts(counts.withColumn(COPIES, lit(1L)));
    }

    private ContentCounts combined(ContentCounts others, BinaryOperator<Column> copies) {
        return new ContentCounts(counts.withColumn(OTHER, lit(0L))
                .union(others.counts.select(col(KEY), lit(0L), col(COPIES)))
                .groupBy(KEY)
                .agg(copies.apply(sum(COPIES), sum(OTHER)).as(COPIES))
                .where(col(COPIES).gt(0)));
    }

    /**
     * Draws so many rows without replacement, or all if there are no more. Their order and partitions do not matter.
     */
    ContentCounts sample(long rows, long seed) {
        return of(counts.select(
                        col(KEY), explode(sequence(lit(1L), col(COPIES))).as(OTHER))
                .orderBy(xxhash64(lit(seed), col(KEY), col(OTHER)), col(KEY))
                .limit((int) Math.min(rows, Integer.MAX_VALUE)));
    }

    /** Returns a choice of so many copies of each content, or of all that the data still have. */
    RowChoice choice(RowKeys keys) {
        return source -> {
            // Copies may differ in a time that a reward reads, so their order must not be that of a shuffle.
            Column[] values = Stream.of(source.rows().schema().fields())
                    .filter(field -> field.dataType().equals(DataTypes.StringType)
                            || field.dataType().equals(DataTypes.BinaryType))
                    .map(field -> col(RowColumns.quoted(field.name())))
                    .toArray(Column[]::new);
            return keys.of(source)
                    .joined(source, counts, "inner")
                    .withColumn(OTHER, row_number().over(Window.partitionBy(KEY).orderBy(values)))
                    .where(col(OTHER).leq(col(COPIES)))
                    .drop(KEY, COPIES, OTHER);
        };
    }
}
