package org.waggle.driver.dataset.reader;

import java.util.function.Supplier;
import org.apache.spark.sql.SparkSession;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Makes Spark decode few rows of a Parquet file at a time. Its batches of 4,096 rows suit numbers; of documents they
 * take hundreds of megabytes in each task.
 */
public final class SmallBatches {
    private static final String SETTING = "spark.sql.parquet.columnarReaderBatchSize";
    private static final int ROWS = 128;
    private static final int ROWS_WITH_IMAGES = 8;

    private SmallBatches() {}

    /** Does some work with small batches of a task's rows, unless the session sets their size. */
    public static <T> T during(SparkSession session, RowTask task, Supplier<T> work) {
        if (session.sessionState().conf().contains(SETTING)) {
            return work.get();
        }
        session.conf().set(SETTING, task.columns().containsKey(RowTask.IMAGES) ? ROWS_WITH_IMAGES : ROWS);
        try {
            return work.get();
        } finally {
            session.conf().unset(SETTING);
        }
    }
}
