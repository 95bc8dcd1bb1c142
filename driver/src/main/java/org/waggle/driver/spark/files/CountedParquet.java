package org.waggle.driver.spark.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.spark.api.java.function.FilterFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.util.LongAccumulator;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;

/** A folder of Parquet files whose row count is verified. Spark commits a write even if some parts never arrive. */
public record CountedParquet(Storage storage, Path folder) {
    /**
     * Writes a new folder, with the row count in its file {@code _rows}.
     *
     * @throws RunException if rows are missing; the folder is then deleted
     */
    public void write(Dataset<Row> rows) {
        // Counted while writing, because a live table changes between scans. Spark adds each final task exactly once.
        LongAccumulator written = rows.sparkSession().sparkContext().longAccumulator();
        FilterFunction<Row> counting = row -> {
            written.add(1);
            return true;
        };
        new ParquetFolder(storage, folder).write(rows.filter(counting).write().option("compression", "snappy"));
        requireWritten(parts(), written.sum());
        storage.replace(countFile(), Long.toString(written.sum()).getBytes(UTF_8));
    }

    /**
     * Validates that the driver finds the rows that tasks have just written into files of the folder.
     *
     * @throws RunException if it does not; the folder is then deleted
     */
    public void requireWritten(List<Path> files, long written) {
        long found = rows(files);
        if (found != written) {
            storage.delete(folder);
            throw RunException.input(
                    "Cannot write %s: executors wrote %,d rows, but the driver finds %,d there (%s)",
                    Storage.shown(folder), written, found, SharedPaths.REMEDY);
        }
    }

    /**
     * Validates a folder that was written earlier. One without a row count passes.
     *
     * @throws RunException if the folder has lost or gained rows
     */
    public void requireIntact() {
        if (storage.exists(countFile())) {
            String written = new String(storage.read(countFile()), UTF_8).strip();
            String found = Long.toString(rows(parts()));
            if (!found.equals(written)) {
                throw RunException.input(
                        "Cannot read %s: it has %s rows, but %s were written (restore its files)",
                        Storage.shown(folder), found, written);
            }
        }
    }

    private Path countFile() {
        return new Path(folder, "_rows");
    }

    private List<Path> parts() {
        return storage.list(folder).stream()
                .map(FileStatus::getPath)
                .filter(file -> file.getName().matches("[^._].*\\.parquet"))
                .toList();
    }

    private long rows(List<Path> files) {
        return files.stream().filter(storage::exists).mapToLong(this::rows).sum();
    }

    private long rows(Path file) {
        return Storage.reading(file, () -> {
            try (ParquetFileReader reader = ParquetReaders.open(storage, file)) {
                return reader.getRecordCount();
            } catch (RuntimeException e) {
                throw RunException.input("Cannot read %s: it is corrupt (restore the file)", Storage.shown(file));
            }
        });
    }
}
