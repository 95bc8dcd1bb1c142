package org.waggle.driver.dataset.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Throwables;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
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
import org.waggle.common.message.Term;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.reader.ReadFailure;
import org.waggle.driver.dataset.reader.RowColumns;
import org.waggle.driver.dataset.schema.SizeLimit;
import org.waggle.driver.spark.files.ClusterFailures;
import org.waggle.driver.spark.files.CountedParquet;

/**
 * The copy of one entry of a recipe's tables or databases, in a subfolder of {@code parent}. An id file is written last
 * and marks the copy as complete.
 */
record TableCopy(Storage storage, String text, Path parent) {
    private static final String CATALOG = "spark.sql.catalogImplementation";
    private static final ObjectMapper JSON = new ObjectMapper();

    Path folder() {
        String name = UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).toString();
        return storage.fileSystem(parent).makeQualified(new Path(parent, name));
    }

    private Path idFile() {
        return new Path(folder(), "_id");
    }

    private Path warningsFile() {
        return new Path(folder(), "_warnings");
    }

    /** Returns the warnings about the way in which the table was read when it was copied. */
    List<Warning> warnings() {
        Path file = warningsFile();
        return storage.exists(file)
                ? List.of(Storage.reading(file, () -> JSON.readValue(storage.read(file), Warning[].class)))
                : List.of();
    }

    boolean exists() {
        return storage.exists(idFile());
    }

    String id() {
        return new String(storage.read(idFile()), UTF_8);
    }

    List<FileStatus> files() {
        return storage.list(folder()).stream()
                .filter(file -> file.getPath().getName().matches("[^._].*\\.parquet|.*\\.sqlite"))
                .toList();
    }

    /** Deletes any unfinished copy, calls {@code writer} to fill the folder, and commits the copy. */
    void write(Consumer<Path> writer) {
        storage.delete(folder());
        writer.accept(folder());
        storage.replace(idFile(), UUID.randomUUID().toString().getBytes(UTF_8));
    }

    /** Writes a Spark table as Parquet. */
    void write(SparkSession spark, long maxRows) {
        write(folder -> writeParquet(spark, maxRows, folder));
    }

    private void writeParquet(SparkSession spark, long maxRows, Path folder) {
        try {
            List<Warning> warnings = new ArrayList<>();
            Dataset<Row> rows = new TableSource(text).rows(spark, storage, warnings::add);
            requireAtMost(rows, maxRows);
            new CountedParquet(storage, folder)
                    .write(rows.select(Stream.of(rows.schema().fields())
                            .map(TableCopy::stored)
                            .toArray(Column[]::new)));
            if (!warnings.isEmpty()) {
                storage.replace(warningsFile(), JSON.writeValueAsBytes(warnings));
            }
        } catch (RunException e) {
            throw e;
        } catch (Exception e) {
            // Scala does not declare its checked exceptions.
            boolean lacksMetastore = String.valueOf(e.getMessage()).contains("TABLE_OR_VIEW_NOT_FOUND")
                    && !spark.sparkContext().getConf().get(CATALOG, "").equals("hive");
            String advice = lacksMetastore ? " (a Hive metastore needs %s=hive)".formatted(Term.CONF.of(CATALOG)) : "";
            throw ClusterFailures.explain(e)
                    .orElseGet(() -> new RunException(
                            FailureKind.INPUT, "Cannot read table %s: %s%s".formatted(text, reason(e), advice), e));
        }
    }

    private static String reason(Exception failure) {
        for (Throwable cause : Throwables.getCausalChain(failure)) {
            if (String.valueOf(cause.getMessage()).contains("exceeds the maximum number of characters")) {
                return "a cell is %s (is a quote never closed?)".formatted(SizeLimit.EXCEEDED);
            }
            if (cause instanceof OutOfMemoryError) {
                return "its rows do not fit into the heap (leave out very large cells with a view, or add memory)";
            }
        }
        return ReadFailure.errorMessage(failure);
    }

    /** Throws if there are more than {@code maxRows} rows. Unlike a count, this stops scanning at the limit. */
    private void requireAtMost(Dataset<Row> rows, long maxRows) {
        Dataset<Row> excess =
                rows.select(functions.lit(1)).offset(Math.toIntExact(maxRows)).limit(1);
        if (!excess.collectAsList().isEmpty()) {
            throw RunException.input(
                    "Cannot copy table %s: it has more than %,d rows (name a view with a sample of it, or raise"
                            + " limits.max-table-rows)",
                    text, maxRows);
        }
    }

    /**
     * Returns a column as it is stored. Timestamps become local times of the session's time zone, so that other engines
     * see the same dates as Spark.
     */
    private static Column stored(StructField field) {
        Column column = functions.col(RowColumns.quoted(field.name()));
        return field.dataType().equals(DataTypes.TimestampType)
                ? column.cast(DataTypes.TimestampNTZType).as(field.name())
                : column;
    }
}
