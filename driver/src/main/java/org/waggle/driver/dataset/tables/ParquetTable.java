package org.waggle.driver.dataset.tables;

import java.util.List;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.reader.NanosecondColumns;
import org.waggle.driver.dataset.reader.ParquetFiles;
import org.waggle.driver.dataset.source.ParquetRows;

/**
 * A table in Parquet files.
 *
 * @param glob the table's path as Spark reads it
 * @param files its data files
 */
record ParquetTable(Storage storage, String glob, List<Path> files) {
    /** Returns the rows. Throws if a nanosecond timestamp is not one in every file. */
    Dataset<Row> rows(SparkSession spark) {
        Dataset<Row> rows = ParquetRows.reader(spark).parquet(glob);
        List<NanosecondColumns> kinds = files.stream()
                .filter(file -> file.getName().endsWith(".parquet") && storage.length(file) > 0)
                .map(file -> NanosecondColumns.of(
                        ParquetFiles.metadata(storage, file).getFileMetaData().getSchema()))
                .distinct()
                .toList();
        if (kinds.size() > 1) {
            throw RunException.input(
                    "Cannot read table %s: its files differ in their nanosecond timestamps (write it in microseconds,"
                            + " as with to_parquet(coerce_timestamps='us'))",
                    Storage.shown(files.get(0).getParent()));
        }
        return kinds.isEmpty() ? rows : kinds.get(0).restore(rows);
    }
}
