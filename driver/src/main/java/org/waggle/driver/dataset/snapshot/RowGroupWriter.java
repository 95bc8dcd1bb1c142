package org.waggle.driver.dataset.snapshot;

import java.io.IOException;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.Path;
import org.apache.parquet.column.ColumnWriteStore;
import org.apache.parquet.column.ParquetProperties;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.GroupWriter;
import org.apache.parquet.hadoop.CodecFactory;
import org.apache.parquet.hadoop.ColumnChunkPageWriteStore;
import org.apache.parquet.hadoop.ParquetFileWriter;
import org.apache.parquet.hadoop.metadata.CompressionCodecName;
import org.apache.parquet.io.ColumnIOFactory;
import org.apache.parquet.io.api.RecordConsumer;
import org.waggle.common.data.Problem;
import org.waggle.common.storage.ChecksummedOutput;
import org.waggle.common.storage.Storage;

/**
 * Writes a {@link ProblemFile} with page checksums, whose row groups end at 1,000 rows or 1 MiB of text, so that
 * reading one row is cheap. Parquet's own writer limits the compressed size, and the rows only since 1.16 (Spark 4.1).
 */
final class RowGroupWriter implements AutoCloseable {
    private static final int GROUP_ROWS = 1000;
    private static final long GROUP_BYTES = 1 << 20;

    private final ParquetProperties properties = ParquetProperties.builder().build();
    private final Path path;
    private final CodecFactory codecs;
    private final ParquetFileWriter file;
    private final ChecksummedOutput output;
    private RowGroup group;
    private long decodedBytes;

    /**
     * Starts writing a file that becomes visible only on {@link #finish}, so that a killed attempt of a Spark task
     * cannot truncate it.
     */
    RowGroupWriter(Storage storage, Path path) throws IOException {
        this.path = path;
        output = ChecksummedOutput.create(storage, path.getParent(), path.getName());
        codecs = new CodecFactory(storage.configuration(path), properties.getPageSizeThreshold());
        file = new ParquetFileWriter(
                new ParquetOutput(output),
                ProblemFile.SCHEMA,
                ParquetFileWriter.Mode.OVERWRITE,
                GROUP_BYTES,
                0,
                properties.getColumnIndexTruncateLength(),
                properties.getStatisticsTruncateLength(),
                properties.getPageWriteChecksumEnabled());
        file.start();
        group = new RowGroup();
    }

    void write(Problem problem) throws IOException {
        Group row = ProblemFile.row(problem);
        long bytes = IntStream.range(0, ProblemFile.SCHEMA.getFieldCount())
                .mapToLong(column -> row.getBinary(column, 0).length())
                .sum();
        decodedBytes += bytes;
        group.add(row, bytes);
        if (group.isFull()) {
            RowGroup full = group;
            group = new RowGroup();
            full.flush();
        }
    }

    Path path() {
        return path;
    }

    /** Returns the bytes of the values so far, before encoding and compression. */
    long decodedBytes() {
        return decodedBytes;
    }

    /** Commits the file, and returns its length in bytes. */
    long finish() throws IOException {
        group.flush();
        file.end(Map.of());
        return output.finish().bytes();
    }

    @Override
    public void close() {
        codecs.release();
        output.close();
    }

    private final class RowGroup {
        @SuppressWarnings("deprecation") // Parquet 1.13 has only the deprecated compressor type.
        private final ColumnChunkPageWriteStore pages = new ColumnChunkPageWriteStore(
                codecs.getCompressor(CompressionCodecName.ZSTD),
                ProblemFile.SCHEMA,
                properties.getAllocator(),
                properties.getColumnIndexTruncateLength());

        private final ColumnWriteStore columns = properties.newColumnWriteStore(ProblemFile.SCHEMA, pages);
        private final RecordConsumer records =
                new ColumnIOFactory().getColumnIO(ProblemFile.SCHEMA).getRecordWriter(columns);
        private int rows;
        private long bytes;

        void add(Group row, long rowBytes) {
            new GroupWriter(records, ProblemFile.SCHEMA).write(row);
            rows++;
            bytes += rowBytes;
        }

        boolean isFull() {
            return rows == GROUP_ROWS || bytes >= GROUP_BYTES;
        }

        void flush() throws IOException {
            if (rows > 0) {
                records.flush();
                file.startBlock(rows);
                columns.flush();
                pages.flushToFileWriter(file);
                file.endBlock();
            }
            columns.close();
        }
    }
}
