package org.waggle.driver.dataset.reader;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.hadoop.fs.FileStatus;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.util.LongAccumulator;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.scan.ScanProgress;
import org.waggle.driver.dataset.scan.Scans;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.OnExecutor;
import org.waggle.driver.spark.files.DriverFiles;
import org.waggle.executor.prompt.task.DataFormat;

/**
 * Reads the schema of data files other than Parquet: in Spark tasks if they are large, and otherwise in this process.
 * Both ways merge the same parts in the same order.
 *
 * @param path names the data in messages
 * @param scans empty for a command that has no cluster
 */
public record FileSchemas(
        Storage storage, String path, DataFormat format, List<FileStatus> files, Optional<Scans> scans) {
    /** Up to this size, reading the files takes less time than starting Spark. */
    private static final long SMALL_BYTES = 16L << 20;

    private static final long PART_BYTES = 64L << 20;
    private static final Set<String> UNREADABLE = Set.of(DataRecord.OVERSIZED, DataRecord.UNDECODABLE);

    /** Returns the schema of all rows. */
    public Schema all() {
        return scans.filter(any -> files.stream().mapToLong(FileStatus::getLen).sum() > SMALL_BYTES)
                .map(cluster -> cluster.detectingColumns(
                        path, session -> ReadFailure.translating(path, () -> inTasks(session))))
                .orElseGet(this::inProcess);
    }

    private Schema inProcess() {
        FileRecords records =
                new FileRecords(format, Set.of(), new SerializableStorage(storage.configuration()), List.of());
        Schema schema = new Schema();
        parts(files).parallelStream()
                .map(part -> scan(records, part, new LongAccumulator()))
                .forEachOrdered(schema::addAll);
        return schema;
    }

    private Schema inTasks(SparkSession session) {
        JavaSparkContext spark = JavaSparkContext.fromSparkContext(session.sparkContext());
        Schema schema = new Schema();
        List<FilePart> parts = parts(new DriverFiles(spark).readable(files));
        FileRecords records =
                new FileRecords(format, Set.of(), new SerializableStorage(HadoopSettings.of(session)), List.of());
        LongAccumulator rows = ScanProgress.counter(spark, "read");
        OnExecutor.forEach(spark, parts, part -> scan(records, part, rows)).forEach(schema::addAll);
        return schema;
    }

    private List<FilePart> parts(List<FileStatus> found) {
        long bytes = format == DataFormat.JSONL ? PART_BYTES : Long.MAX_VALUE;
        return found.stream()
                .flatMap(file -> FilePart.split(file, bytes).stream())
                .toList();
    }

    private static Schema scan(FileRecords records, FilePart part, LongAccumulator rows) {
        Schema schema = new Schema();
        String firstError = "";
        try (DataRecord.Reader reader = records.open(records.hadoop().open(), part)) {
            for (DataRecord record = reader == null ? null : reader.next();
                    reader != null && record != null;
                    record = reader.next()) {
                rows.add(1);
                if (firstError.isEmpty() && UNREADABLE.contains(record.wrong())) {
                    firstError = record.fault();
                }
                try {
                    schema.add(LineDecoder.JSON.readTree(record.text()));
                } catch (JsonProcessingException e) {
                    // Among readable rows, task.invalid decides about this one when the snapshot is written.
                    firstError = firstError.isEmpty()
                            ? "line %d cannot be read as JSON (%s)"
                                    .formatted(record.line(), LineDecoder.errorMessage(e))
                            : firstError;
                }
            }
            if (part.isFirst() && schema.names().isEmpty() && !firstError.isEmpty()) {
                throw new IOException(firstError);
            }
        } catch (IOException e) {
            throw ReadFailure.unreadable(part.path(), e);
        }
        return schema;
    }
}
