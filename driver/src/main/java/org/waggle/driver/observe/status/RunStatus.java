package org.waggle.driver.observe.status;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import org.jspecify.annotations.Nullable;

/**
 * One row of a list of runs. Its JSON is flat.
 *
 * @param generation as in {@link Submission}
 * @param state null if the folder cannot be read
 * @param submitted in epoch milliseconds
 * @param message what the run waits for, or why it has not finished; otherwise empty
 */
public record RunStatus(
        String id,
        int generation,
        @Nullable RunState state,
        long submitted,
        String folder,
        String message,
        @JsonUnwrapped Labels labels,
        @JsonUnwrapped RunProgress progress) {
    /** Returns a copy in another state. */
    public RunStatus in(RunState other, String text) {
        return new RunStatus(id, generation, other, submitted, folder, text, labels, progress);
    }

    /** Returns whether the run is known to go on by itself. */
    public boolean goesOn() {
        return state != null && !state.hasEnded();
    }
}
