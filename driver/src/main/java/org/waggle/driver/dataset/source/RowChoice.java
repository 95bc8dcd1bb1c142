package org.waggle.driver.dataset.source;

import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;

/** Chooses some of a dataset's raw rows, before they are validated. */
@FunctionalInterface
public interface RowChoice {
    /** Takes every row. */
    RowChoice ALL = Source::rows;

    /** Returns the chosen rows, with the columns of {@link Source#rows}. */
    Dataset<Row> from(Source source);
}
