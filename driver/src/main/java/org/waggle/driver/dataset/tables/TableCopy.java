package org.waggle.driver.dataset.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.source.ReadFailure;

/** The Parquet copy of one table, in a subfolder of {@code parent}. Its id is written last and commits it. */
record TableCopy(Storage storage, TableSource source, Path parent) {
    private static final String CATALOG = "spark.sql.catalogImplementation";

    private Path folder() {
        return new Path(
                parent, UUID.nameUUIDFromBytes(source.text().getBytes(UTF_8)).toString());
    }

    private Path idFile() {
        return new Path(folder(), "_id");
    }

    boolean exists() {
        return storage.exists(idFile());
    }

    String id() {
        return new String(storage.read(idFile()), UTF_8);
    }

    List<FileStatus> files() {
        return storage.list(folder()).stream()
                .filter(file -> file.getPath().getName().matches("[^._].*\\.parquet"))
                .toList();
    }

    /** Writes it, replacing an unfinished copy. */
    void write(SparkSession spark, long maxRows) {
        try {
            Dataset<Row> rows = source.rows(spark, storage);
            requireAtMost(rows, maxRows);
            storage.delete(folder());
            rows.select(Stream.of(rows.schema().fields()).map(TableCopy::stored).toArray(Column[]::new))
                    .write()
                    .option("compression", "snappy")
                    .parquet(storage.fileSystem(parent).makeQualified(folder()).toString());
        } catch (RunException e) {
            throw e;
        } catch (Exception e) {
            // Scala does not declare its checked exceptions.
            boolean lacksMetastore = String.valueOf(e.getMessage()).contains("TABLE_OR_VIEW_NOT_FOUND")
                    && !spark.sparkContext().getConf().get(CATALOG, "").equals("hive");
            String advice = lacksMetastore ? " (a Hive metastore needs --conf %s=hive)".formatted(CATALOG) : "";
            throw new RunException(
                    FailureKind.INPUT,
                    "Cannot read table %s: %s%s".formatted(source.text(), ReadFailure.said(e), advice),
                    e);
        }
        storage.replace(idFile(), UUID.randomUUID().toString().getBytes(UTF_8));
    }

    /** Unlike a count, this stops scanning at the limit. */
    private void requireAtMost(Dataset<Row> rows, long maxRows) {
        Dataset<Row> excess =
                rows.select(functions.lit(1)).offset(Math.toIntExact(maxRows)).limit(1);
        if (!excess.collectAsList().isEmpty()) {
            throw RunException.input(
                    "Cannot copy table %s: it has more than %,d rows (name a view with a sample of it, or raise"
                            + " limits.max-table-rows)",
                    source.text(), maxRows);
        }
    }

    /** Timestamps are stored as the session displays them, so that a day means the same to other engines. */
    private static Column stored(StructField field) {
        Column column = functions.col(quoted(field.name()));
        return field.dataType().equals(DataTypes.TimestampType)
                ? column.cast(DataTypes.TimestampNTZType).as(field.name())
                : column;
    }

    static String quoted(String name) {
        return "`" + name.replace("`", "``") + "`";
    }
}
