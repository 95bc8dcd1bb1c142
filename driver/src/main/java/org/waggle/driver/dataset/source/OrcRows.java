package org.waggle.driver.dataset.source;

import static org.apache.spark.sql.functions.col;

import java.util.List;
import org.apache.hadoop.fs.FileStatus;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.storage.LiteralPaths;
import org.waggle.driver.dataset.reader.ReadFailure;
import org.waggle.driver.dataset.reader.RowColumns;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.files.DriverFiles;

/**
 * The rows of ORC files.
 *
 * @param located the files' and partitions' columns, with {@link RowColumns#FILE}
 */
public record OrcRows(Dataset<Row> located) {
    /** Opens the files found at a path lazily, reading only their footers. */
    public static OrcRows open(SparkSession spark, String path, List<FileStatus> files) {
        String[] paths = DriverFiles.of(spark).readable(files).stream()
                .map(file -> LiteralPaths.glob(file.getPath()))
                .toArray(String[]::new);
        Dataset<Row> stored = ReadFailure.translating(
                        path, () -> spark.read().option("mergeSchema", true).orc(paths))
                .withColumn(RowColumns.FILE, col("_metadata.file_path"));
        return new OrcRows(
                PartitionColumns.of(HadoopSettings.storage(spark), path, files).addTo(stored, col(RowColumns.FILE)));
    }

    /** Returns the files' and partitions' columns. */
    public Dataset<Row> all() {
        return located.drop(RowColumns.FILE);
    }
}
