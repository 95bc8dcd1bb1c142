package org.waggle.driver.dataset.snapshot;

import java.util.function.Supplier;
import org.apache.spark.api.java.function.FilterFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.waggle.driver.dataset.reader.RowColumns;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.Source;

/**
 * A random sample of about {@value #ROWS} rows of a dataset, for checking it quickly. It depends on the partitions, so
 * nothing is trained on it.
 *
 * @param total the rows of the whole dataset, above {@value #ROWS}; 0 if all rows are read
 */
public record RowSample(long total) {
    /** The expected size of a sample. */
    public static final int ROWS = 20_000;

    /** Takes all rows. */
    public static final RowSample ALL = new RowSample(0);

    /** Smaller data are read whole without being counted. */
    private static final long SMALL_BYTES = 256 << 10;

    private static final long SEED = 0;

    /** Counts a dataset's rows, and returns their sample, or {@link #ALL} if they are few. */
    static RowSample of(DataOrigin origin, Supplier<Source> source) {
        // A table's size is 0 if Spark has no estimate.
        long rows = origin.bytes() > 0 && origin.bytes() <= SMALL_BYTES ? 0 : count(source.get());
        return rows > ROWS ? new RowSample(rows) : ALL;
    }

    /** Of Parquet files, Spark reads only the footers for this. */
    private static long count(Source source) {
        RowDecoder decoder = source.decoder();
        FilterFunction<Row> isRow = row -> !decoder.isBlank(row);
        boolean hasLines = source.rows().schema().getFieldIndex(RowColumns.LINE).isDefined();
        return (hasLines ? source.rows().filter(isRow) : source.rows()).count();
    }

    /** Returns whether every row is read. */
    public boolean isAll() {
        return total == 0;
    }

    /** Estimates a number of rows in the whole dataset from that in the sample. */
    public long scaled(long rows) {
        return isAll() ? rows : Math.round((double) rows * total / ROWS);
    }

    Dataset<Row> from(Dataset<Row> rows) {
        return isAll() ? rows : rows.sample((double) ROWS / total, SEED);
    }
}
