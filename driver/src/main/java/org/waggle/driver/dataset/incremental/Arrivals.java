package org.waggle.driver.dataset.incremental;

import java.io.IOException;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;

/**
 * What a run of a series has taken from the data, held-out rows included. It is stored with the run's snapshot.
 *
 * @param newest the newest partition or value by {@code scheduled.new-data}; empty for none
 * @param readsAll that of the {@link RowKeys} by which the run has stored what it has seen
 */
public record Arrivals(long newRows, long replayedRows, String newest, boolean readsAll) {
    private static final String NAME = "arrivals.json";

    /** Reads them from a run's data folder; empty if the run has a {@link Watermark} instead, or is of no series. */
    public static Optional<Arrivals> of(Storage storage, Path data) {
        Path file = new Path(data, NAME);
        try {
            return storage.exists(file)
                    ? Optional.of(Json.as(Json.parse(storage.read(file)), Arrivals.class))
                    : Optional.empty();
        } catch (IOException e) {
            throw RunException.input("Cannot read %s: it is corrupt (restore the file)", file);
        }
    }

    void write(Storage storage, Path data) {
        storage.replace(new Path(data, NAME), Json.page(this));
    }
}
