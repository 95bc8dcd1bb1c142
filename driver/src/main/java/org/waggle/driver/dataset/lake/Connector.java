package org.waggle.driver.dataset.lake;

import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.sources.DataSourceRegister;
import org.waggle.common.warning.Warning;

/** The library with which Spark reads a table format. Users add it to Spark; Waggle does not depend on it. */
sealed interface Connector permits DeltaConnector, IcebergConnector {
    /** Returns the data source that Spark would use for a format, if its jar is loaded. */
    static Optional<DataSourceRegister> source(TableFormat format) {
        return ServiceLoader.load(DataSourceRegister.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(source -> source.shortName().equalsIgnoreCase(format.sparkName()))
                .findFirst();
    }

    /** Returns whether a session has the connector, with the settings that it needs. */
    boolean isReady(SparkSession spark);

    /**
     * Says how to start Spark with the connector.
     *
     * @param release Spark's minor version, such as {@code 4.1}
     */
    String advice(String release);

    /** Returns the table's current rows. */
    Dataset<Row> load(SparkSession spark, TableFolder table);

    /** Returns what the user should know about the rows of {@link #load}. */
    List<Warning> warnings(TableFolder table);

    /** Returns the hidden column that has the location of each row's file. */
    Column file();

    /** Returns a path as {@link #file} spells it, without scheme and authority. */
    String spelled(Path path);
}
