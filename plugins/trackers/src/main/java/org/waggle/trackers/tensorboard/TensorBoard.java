package org.waggle.trackers.tensorboard;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.spi.TrackedRun;
import org.waggle.common.spi.Tracker;
import org.waggle.common.spi.TrackingSession;

/**
 * Writes TensorBoard event files to the run folder. Each start creates a new file, since not every file system supports
 * appends.
 */
@Doc("Writes TensorBoard event files into the run folder: all metrics and the recipe.")
public record TensorBoard(
        @Default("false") @Doc("Whether to log some prompts, completions, answers and rewards.")
        boolean samples) implements Tracker {
    @Override
    public boolean wantsSamples() {
        return samples;
    }

    @Override
    public boolean wantsModel() {
        return false;
    }

    @Override
    public String title() {
        return "TensorBoard";
    }

    @Override
    public TrackingSession open(TrackedRun run) {
        return new EventFile(run);
    }
}
