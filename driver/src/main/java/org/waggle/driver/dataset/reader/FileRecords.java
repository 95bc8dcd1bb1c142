package org.waggle.driver.dataset.reader;

import com.google.common.collect.AbstractIterator;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.parquet.ParquetRuntimeException;
import org.apache.parquet.schema.Type;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.function.MapPartitionsFunction;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.expressions.GenericRowWithSchema;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.util.TaskCompletionListener;
import org.jspecify.annotations.Nullable;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.executor.prompt.task.DataFormat;

/**
 * Reads records from data files, handling compression, UTF-16, other CSV separators and top-level JSON arrays.
 *
 * @param format any but PARQUET
 * @param wanted the required column names
 * @param tasks the file parts that each Spark task reads
 */
public record FileRecords(DataFormat format, Set<String> wanted, SerializableStorage hadoop, List<List<FilePart>> tasks)
        implements MapPartitionsFunction<Long, Row> {
    public static final StructType SCHEMA = new StructType()
            .add(RowColumns.LINE, DataTypes.BinaryType)
            .add(RowColumns.WRONG, DataTypes.StringType)
            .add(RowColumns.FILE, DataTypes.StringType)
            .add(RowColumns.ROW, DataTypes.LongType);

    @Override
    public Iterator<Row> call(Iterator<Long> numbers) {
        Deque<FilePart> parts = new ArrayDeque<>();
        numbers.forEachRemaining(number -> parts.addAll(tasks.get(number.intValue())));
        Rows rows = new Rows(parts, hadoop.open());
        TaskContext.get().addTaskCompletionListener((TaskCompletionListener) context -> rows.close());
        return rows;
    }

    /**
     * Passes on the first records of a file of any format, without Spark.
     *
     * @param isWanted selects the top-level columns of a Parquet file
     * @throws org.waggle.common.failure.RunException if the file cannot be read
     */
    public static void read(
            Storage storage,
            DataFormat format,
            FileStatus file,
            Predicate<Type> isWanted,
            long maxRecords,
            Consumer<DataRecord> consumer) {
        if (file.getLen() == 0) {
            return;
        }
        FileRecords records =
                new FileRecords(format, Set.of(), new SerializableStorage(storage.configuration()), List.of());
        FilePart whole = FilePart.split(file, Long.MAX_VALUE).get(0);
        try (DataRecord.Reader reader = format == DataFormat.PARQUET
                ? new ParquetRecords(storage, file.getPath(), isWanted)
                : Objects.requireNonNull(records.open(storage, whole))) {
            for (long i = 0; i < maxRecords; i++) {
                DataRecord record = reader.next();
                if (record == null) {
                    return;
                }
                consumer.accept(record);
            }
        } catch (IOException | ParquetRuntimeException e) {
            throw ReadFailure.unreadable(file.getPath(), e);
        }
    }

    /** Opens the records that start in a part. Returns null for all but the first part of an unsplittable file. */
    public DataRecord.@Nullable Reader open(Storage storage, FilePart part) throws IOException {
        PackedFile file = new PackedFile(storage, part.path());
        if (format == DataFormat.ARROW) {
            return part.isFirst() ? ArrowRecords.open(file) : null;
        }
        DataText text = DataText.open(file);
        boolean isRead = false;
        try {
            FileFormatCheck.refuse(part.path(), text.head());
            boolean isLines = format == DataFormat.TEXT
                    || (format == DataFormat.JSONL && JsonLayout.isLines(text.head(), text.isShort()));
            if (isLines && !part.isWhole() && text.charset().equals(StandardCharsets.UTF_8) && file.isCuttable()) {
                return new SplitLines(storage, part);
            }
            if (!part.isFirst()) {
                return null;
            }
            DataRecord.Reader reader = whole(file, text, isLines);
            isRead = true;
            return reader;
        } finally {
            if (!isRead) {
                text.close();
            }
        }
    }

    private DataRecord.Reader whole(PackedFile file, DataText text, boolean isLines) throws IOException {
        if (format == DataFormat.CSV) {
            return new CsvRecords(Storage.shown(file.path()), text, wanted, CsvEscape.of(file));
        }
        return isLines ? new TextLines(text) : new JsonObjectReader(text);
    }

    /** Iterates over the rows of several file parts, opening one at a time. */
    private final class Rows extends AbstractIterator<Row> implements Closeable {
        private final Deque<FilePart> parts;
        private final Storage storage;
        private String file = "";
        private DataRecord.@Nullable Reader reader;

        Rows(Deque<FilePart> parts, Storage storage) {
            this.parts = parts;
            this.storage = storage;
        }

        @Override
        protected @Nullable Row computeNext() {
            DataRecord record = null;
            while (record == null && (reader != null || !parts.isEmpty())) {
                try {
                    record = advance();
                } catch (IOException e) {
                    throw ReadFailure.unreadable(new Path(URI.create(file)), e);
                }
            }
            return record == null ? endOfData() : row(record);
        }

        /** Opens the next part, or reads a record of the open one. Returns null unless it has read one. */
        private @Nullable DataRecord advance() throws IOException {
            if (reader == null) {
                FilePart part = parts.remove();
                file = part.file();
                reader = open(storage, part);
                return null;
            }
            DataRecord record = reader.next();
            if (record == null) {
                close();
            }
            return record;
        }

        private Row row(DataRecord record) {
            Long line = record.line() == 0 ? null : Long.valueOf(record.line());
            return new GenericRowWithSchema(new Object[] {record.text(), record.wrong(), file, line}, SCHEMA);
        }

        @Override
        public void close() {
            DataRecord.Reader open = reader;
            reader = null;
            if (open != null) {
                try {
                    open.close();
                } catch (IOException e) {
                    throw new IllegalStateException("Cannot close %s".formatted(file), e);
                }
            }
        }
    }
}
