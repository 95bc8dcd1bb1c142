package org.waggle.driver.dataset.incremental;

import java.io.Serializable;
import org.apache.spark.api.java.function.FilterFunction;
import org.apache.spark.api.java.function.MapFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.types.DataTypes;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.source.Source;

/** A text that executors compute from each raw row, to count or join the rows by it. */
@FunctionalInterface
public interface RowValue extends Serializable {
    /** The column of the value. */
    String COLUMN = "waggle_key";

    /** Returns the value of a row that is not blank. */
    String of(Row row);

    /** Returns a source's rows, except blank ones, with the value as their last column. */
    default Dataset<Row> addedTo(Source source) {
        RowDecoder decoder = source.decoder();
        FilterFunction<Row> hasData = row -> !decoder.isBlank(row);
        MapFunction<Row, Row> extended = row -> {
            Object[] values = new Object[row.size() + 1];
            for (int column = 0; column < row.size(); column++) {
                values[column] = row.get(column);
            }
            values[row.size()] = of(row);
            return RowFactory.create(values);
        };
        return source.rows()
                .filter(hasData)
                .map(extended, Encoders.row(source.rows().schema().add(COLUMN, DataTypes.StringType)));
    }

    /** Joins a source's rows with a table that has the {@link #COLUMN}, by one of Spark's types of join. */
    default Dataset<Row> joined(Source source, Dataset<Row> table, String type) {
        // Spark takes text files for tiny, and without the hint would broadcast them through the driver.
        return addedTo(source).join(table.hint("merge"), COLUMN, type);
    }

    /** Returns the rows of a source that have one of some values. */
    default Dataset<Row> among(Source source, Dataset<String> values) {
        return joined(source, values.toDF(COLUMN), "left_semi").drop(COLUMN);
    }

    /** Returns the rows of a source that have none of some values. */
    default Dataset<Row> notAmong(Source source, Dataset<String> values) {
        return joined(source, values.toDF(COLUMN), "left_anti").drop(COLUMN);
    }
}
