package org.waggle.driver.dataset.layout;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.hadoop.fs.FileStatus;
import org.apache.parquet.ParquetRuntimeException;
import org.jspecify.annotations.Nullable;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.reader.DataRecord;
import org.waggle.driver.dataset.reader.FilePart;
import org.waggle.driver.dataset.reader.FileRecords;
import org.waggle.driver.dataset.reader.LineDecoder;
import org.waggle.driver.dataset.reader.ParquetSchema;
import org.waggle.driver.dataset.reader.ReadFailure;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.task.DataFormat;

/** Reads the start of a data file without Spark. Its methods throw a RunException if the file cannot be read. */
public record FirstRows(Storage storage, DataFormat format, FileStatus file) {
    private static final int MAX_ROWS = 1000;

    /** Returns the columns of the first rows, and their types. */
    public Schema schema() {
        try {
            if (format == DataFormat.PARQUET) {
                return new ParquetSchema(storage, file.getPath()).types();
            }
            Schema schema = new Schema();
            read(records(), schema::add);
            return schema;
        } catch (IOException e) {
            throw ReadFailure.unreadable(file.getPath(), e);
        }
    }

    /** Whether a row passes a test. Of Parquet, only a sample of the types is tested. */
    public boolean anyMatch(Predicate<JsonNode> test) {
        if (format == DataFormat.PARQUET) {
            return test.test(schema().samples());
        }
        List<Boolean> results = new ArrayList<>();
        try {
            read(records(), row -> results.add(test.test(row)));
        } catch (IOException e) {
            throw ReadFailure.unreadable(file.getPath(), e);
        }
        return results.contains(true);
    }

    /** Returns the values of a top-level column that are named like image files. */
    public List<String> imagePaths(String column) {
        List<String> paths = new ArrayList<>();
        try {
            read(
                    format == DataFormat.PARQUET
                            ? new ParquetSchema(storage, file.getPath()).records(column)
                            : records(),
                    row -> {
                        String value = row.path(column).asText().strip();
                        if (DataFormat.IMAGES.fits(value)) {
                            paths.add(value);
                        }
                    });
        } catch (IOException | ParquetRuntimeException e) {
            throw ReadFailure.unreadable(file.getPath(), e);
        }
        return paths;
    }

    private DataRecord.@Nullable Reader records() throws IOException {
        List<FilePart> whole = FilePart.split(file, Long.MAX_VALUE);
        SerializableStorage hadoop = new SerializableStorage(storage.configuration());
        return whole.isEmpty()
                ? null
                : new FileRecords(format, Set.of(), hadoop, List.of()).open(storage, whole.get(0));
    }

    private static void read(DataRecord.@Nullable Reader records, Consumer<JsonNode> consumer) throws IOException {
        try (DataRecord.Reader reader = records) {
            for (int i = 0; reader != null && i < MAX_ROWS; i++) {
                DataRecord record = reader.next();
                if (record == null) {
                    return;
                }
                consumer.accept(LineDecoder.parsedOrMissing(record.text()));
            }
        }
    }
}
