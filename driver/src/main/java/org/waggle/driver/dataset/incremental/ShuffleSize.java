package org.waggle.driver.dataset.incremental;

import java.util.function.Supplier;
import org.apache.spark.sql.SparkSession;
import org.waggle.driver.dataset.source.DataOrigin;

/**
 * Fits Spark's shuffles to the size of the data. Spark does not merge the 200 partitions of a result that is cached, so
 * choosing and checking a hundred rows would take thousands of tasks.
 */
public final class ShuffleSize {
    private static final String SETTING = "spark.sql.shuffle.partitions";
    private static final long PARTITION_BYTES = 16 << 20;

    private ShuffleSize() {}

    /** Does some work with fitted shuffles, unless the size is unknown or the session sets their partitions. */
    public static <T> T fitting(SparkSession session, DataOrigin data, Supplier<T> work) {
        long bytes = data.bytes();
        if (bytes == 0 || session.sessionState().conf().contains(SETTING)) {
            return work.get();
        }
        session.conf().set(SETTING, Math.max(session.sparkContext().defaultParallelism(), bytes / PARTITION_BYTES));
        try {
            return work.get();
        } finally {
            session.conf().unset(SETTING);
        }
    }
}
