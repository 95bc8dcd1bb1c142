package org.waggle.driver.train.store;

import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.parquet.hadoop.ParquetFileWriter;
import org.apache.parquet.hadoop.ParquetWriter;
import org.apache.parquet.hadoop.api.WriteSupport;
import org.apache.parquet.hadoop.metadata.CompressionCodecName;
import org.apache.parquet.hadoop.util.HadoopStreams;
import org.apache.parquet.io.OutputFile;
import org.apache.parquet.io.PositionOutputStream;
import org.apache.parquet.io.api.RecordConsumer;
import org.apache.parquet.schema.MessageType;
import org.jspecify.annotations.Nullable;
import org.waggle.common.storage.Storage;

/** Writes a Parquet file from within a task. The file appears only when complete, and a retried task overwrites it. */
final class ParquetRows {
    private ParquetRows() {}

    /**
     * Writes the rows, replacing any existing file. Without rows it writes no file.
     *
     * @param rows each writes the schema's columns in order; iterated once
     */
    static void write(Storage storage, Path file, MessageType schema, Iterator<Consumer<RowConsumer>> rows) {
        if (!rows.hasNext()) {
            return;
        }
        storage.replaceBy(file, path -> {
            Configuration configuration = storage.configuration(path);
            try (ParquetWriter<Consumer<RowConsumer>> writer = new Builder(new StoredFile(storage, path), schema)
                    .withConf(configuration)
                    // In an object store a retried task finds the file of the first attempt.
                    .withWriteMode(ParquetFileWriter.Mode.OVERWRITE)
                    .withCompressionCodec(CompressionCodecName.ZSTD)
                    .build()) {
                while (rows.hasNext()) {
                    writer.write(rows.next());
                }
            }
        });
    }

    /** Parquet's own would take the umask of Hadoop's cached file system. */
    private record StoredFile(Storage storage, Path path) implements OutputFile {
        @Override
        public PositionOutputStream create(long blockSizeHint) {
            return createOrOverwrite(blockSizeHint);
        }

        @Override
        public PositionOutputStream createOrOverwrite(long blockSizeHint) {
            return HadoopStreams.wrap(storage.create(path));
        }

        @Override
        public boolean supportsBlockSize() {
            return false;
        }

        @Override
        public long defaultBlockSize() {
            return 0;
        }
    }

    private static final class Builder extends ParquetWriter.Builder<Consumer<RowConsumer>, Builder> {
        private final MessageType schema;

        Builder(OutputFile file, MessageType schema) {
            super(file);
            this.schema = schema;
        }

        @Override
        protected Builder self() {
            return this;
        }

        /** Deprecated in Parquet, but abstract, so it must be implemented. */
        @Override
        @SuppressWarnings("deprecation")
        protected WriteSupport<Consumer<RowConsumer>> getWriteSupport(Configuration configuration) {
            return new RowSupport(schema);
        }
    }

    private static final class RowSupport extends WriteSupport<Consumer<RowConsumer>> {
        private final MessageType schema;
        private @Nullable RowConsumer consumer;

        RowSupport(MessageType schema) {
            this.schema = schema;
        }

        /** Deprecated in Parquet, but abstract, so it must be implemented. */
        @Override
        @SuppressWarnings("deprecation")
        public WriteContext init(Configuration configuration) {
            return new WriteContext(schema, Map.of());
        }

        @Override
        public void prepareForWrite(RecordConsumer out) {
            consumer = new RowConsumer(out);
        }

        @Override
        public void write(Consumer<RowConsumer> row) {
            row.accept(Objects.requireNonNull(consumer));
        }
    }
}
