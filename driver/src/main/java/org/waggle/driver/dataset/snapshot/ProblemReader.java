package org.waggle.driver.dataset.snapshot;

import java.io.IOException;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.parquet.column.statistics.Statistics;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.hadoop.ParquetInputFormat;
import org.apache.parquet.hadoop.metadata.BlockMetaData;
import org.apache.parquet.hadoop.metadata.ColumnChunkMetaData;
import org.apache.parquet.hadoop.metadata.ParquetMetadata;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.files.ParquetReaders;

/** Reads the problems of one Parquet file, one row group at a time. */
record ProblemReader(Path path, ParquetMetadata footer) {
    /** The heap that describes one column of a row group, without its minimum and maximum. */
    private static final int CHUNK_BYTES = 600;

    /** Reads the file's footer, which locates the row groups. */
    static ProblemReader open(Storage storage, Path path) {
        try (ParquetFileReader reader = ParquetReaders.open(storage, path)) {
            return new ProblemReader(path, reader.getFooter());
        } catch (IOException | RuntimeException e) {
            throw damaged(path, e);
        }
    }

    /** Locates a row by its zero-based index in the file. */
    Location locate(long row) {
        long left = row;
        List<BlockMetaData> groups = footer.getBlocks();
        for (int group = 0; group < groups.size(); group++) {
            if (left < groups.get(group).getRowCount()) {
                return new Location(group, (int) left);
            }
            left -= groups.get(group).getRowCount();
        }
        throw new IllegalStateException("Cannot read row %d of %s: the file has too few rows".formatted(row, path));
    }

    /** Returns the heap that the footer takes. */
    long bytes() {
        return footer.getBlocks().stream()
                .flatMap(group -> group.getColumns().stream())
                .mapToLong(ProblemReader::bytes)
                .sum();
    }

    private static long bytes(ColumnChunkMetaData chunk) {
        Statistics<?> range = chunk.getStatistics();
        return CHUNK_BYTES + (range.hasNonNullValue() ? range.getMinBytes().length + range.getMaxBytes().length : 0L);
    }

    /** Reads a row group, and verifies its checksums. */
    @SuppressWarnings("deprecation") // In Parquet 1.13, every other way to open a file reads its footer again.
    ProblemGroup read(Storage storage, int group) {
        Configuration verifying = new Configuration(storage.configuration(path));
        verifying.setBoolean(ParquetInputFormat.PAGE_VERIFY_CHECKSUM_ENABLED, true);
        try (ParquetFileReader reader = new ParquetFileReader(
                verifying,
                footer.getFileMetaData(),
                path,
                List.of(footer.getBlocks().get(group)),
                ProblemFile.SCHEMA.getColumns())) {
            return new ProblemGroup(reader.readNextRowGroup());
        } catch (IOException | RuntimeException e) {
            throw damaged(path, e);
        }
    }

    private static RunException damaged(Path path, Exception e) {
        return new RunException(
                FailureKind.INPUT,
                "Cannot read %s: %s (the run's data are corrupt; restore the file)"
                        .formatted(Storage.shown(path), e.getMessage()),
                e);
    }

    /** A row's location: the index of its row group, and its index within that group. */
    record Location(int group, int row) {}
}
