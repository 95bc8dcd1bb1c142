package org.waggle.trackers.tensorboard;

import org.waggle.common.data.Doc;
import org.waggle.common.spi.TrackedRun;
import org.waggle.common.spi.Tracker;
import org.waggle.common.spi.TrackingSession;

/**
 * Writes TensorBoard event files to the run folder. Each start creates a new file, since not every file system supports
 * appends.
 */
@Doc("Writes TensorBoard event files into the run folder: all metrics, some samples and the recipe.")
public record TensorBoard() implements Tracker {
    @Override
    public String title() {
        return "TensorBoard";
    }

    @Override
    public TrackingSession open(TrackedRun run) {
        return new EventFile(run);
    }
}
