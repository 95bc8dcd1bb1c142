package org.waggle.driver.dataset.source;

import static org.apache.spark.sql.functions.col;

import java.util.List;
import java.util.Map;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.DataFrameReader;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.storage.LiteralPaths;
import org.waggle.driver.dataset.reader.NanosecondColumns;
import org.waggle.driver.dataset.reader.ParquetFiles;
import org.waggle.driver.dataset.reader.ReadFailure;
import org.waggle.driver.dataset.reader.RowColumns;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.files.DriverFiles;

/**
 * The rows of Parquet files, with the types that Spark alone would lose.
 *
 * @param located the files' and partitions' columns, with {@link RowColumns#FILE} and {@link RowColumns#ROW}
 * @param schema those columns, marked so that {@link Source#encoded} parses those of type JSON
 */
public record ParquetRows(ParquetFiles footers, Dataset<Row> located, StructType schema) {
    /** Opens the files found at a path lazily, reading only their footers. */
    public static ParquetRows open(SparkSession spark, String path, List<FileStatus> files) {
        ParquetFiles footers = new ParquetFiles(spark, files);
        Dataset<Row> stored = footers.byNanosecondColumns().entrySet().stream()
                .map(group -> group.getKey().restore(located(merged(spark, group.getValue()))))
                .reduce((first, second) -> first.unionByName(second, true))
                .orElseThrow();
        Dataset<Row> located =
                PartitionColumns.of(HadoopSettings.storage(spark), path, files).addTo(stored, col(RowColumns.FILE));
        StructType schema = located.drop(RowColumns.FILE, RowColumns.ROW).schema();
        return new ParquetRows(footers, located, footers.withJsonMarked(schema));
    }

    /** Returns all columns of the schema. Throws if one has a page that an executor cannot load. */
    public Dataset<Row> all() {
        List<StructField> fields = List.of(schema.fields());
        footers.requireFits(fields);
        return located.select(fields.stream()
                .map(field -> col(RowColumns.quoted(field.name())).as(field.name(), field.metadata()))
                .toArray(Column[]::new));
    }

    /** Returns a reader that takes nanosecond timestamps as integers. */
    public static DataFrameReader reader(SparkSession spark) {
        spark.conf().set(NanosecondColumns.AS_INTEGERS, "true");
        return spark.read();
    }

    private static Dataset<Row> located(Dataset<Row> rows) {
        return rows.select(
                col("*"),
                col("_metadata.file_path").as(RowColumns.FILE),
                col("_metadata.row_index").as(RowColumns.ROW));
    }

    /**
     * Reads the files, merging their schemas if possible. Without merging, Spark takes the columns and the fields of
     * messages from just one file.
     */
    private static Dataset<Row> merged(SparkSession spark, List<FileStatus> files) {
        String[] paths = DriverFiles.of(spark).readable(files).stream()
                .map(file -> LiteralPaths.glob(file.getPath()))
                .toArray(String[]::new);
        try {
            return reader(spark)
                    .options(fileSystemOptions(files))
                    .option("mergeSchema", paths.length > 1)
                    .parquet(paths);
        } catch (Exception e) {
            // Types may conflict in a column that has no role; a conflict in another one fails when it is read.
            if (ReadFailure.condition(e).startsWith("CANNOT_MERGE")) {
                return reader(spark).options(fileSystemOptions(files)).parquet(paths);
            }
            throw e;
        }
    }

    /** Turns off checksum files if a local file has a colon, since Hadoop would misread their names as URIs. */
    private static Map<String, String> fileSystemOptions(List<FileStatus> files) {
        boolean hasColon = files.stream()
                .map(FileStatus::getPath)
                .anyMatch(file -> "file".equals(file.toUri().getScheme())
                        && file.getName().contains(":"));
        return hasColon
                ? Map.of("fs.file.impl", RawLocalFileSystem.class.getName(), "fs.file.impl.disable.cache", "true")
                : Map.of();
    }
}
