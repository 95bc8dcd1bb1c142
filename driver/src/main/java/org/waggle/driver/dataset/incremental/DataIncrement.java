package org.waggle.driver.dataset.incremental;

import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.source.DataOrigin;

/**
 * The data for one run of a series.
 *
 * @param added the new rows
 * @param before what the run that it continues had seen; empty for a first run
 * @param seen the rows that are no longer new after this run
 */
public record DataIncrement(DataOrigin added, Optional<Earlier> before, ContentCounts seen, Arrivals arrivals) {
    /**
     * What a run takes from the one that it continues.
     *
     * @param replayed the rows that were seen and are to be trained on again, unless they are held out
     * @param snapshot that run's snapshot folder
     */
    public record Earlier(DataOrigin replayed, Path snapshot) {}

    /** Returns the folder of the rows that a run and its predecessors have seen, given its data folder. */
    static Path seenBy(Path data) {
        return new Path(data, "seen");
    }

    /** Records in a run's data folder that its rows are no longer new. */
    public void write(Storage storage, Path data) {
        seen.stored(seenBy(data));
        arrivals.write(storage, data);
    }
}
