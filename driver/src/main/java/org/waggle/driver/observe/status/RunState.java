package org.waggle.driver.observe.status;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** How far a run has come. */
public enum RunState {
    /** Its recipe is being checked, and its data copied into its folder. */
    PREPARING,
    QUEUED,
    RUNNING,
    FINISHED,
    FAILED,
    CANCELLED,
    /** It was interrupted, or lost its client or its driver. It goes on only if someone resumes it. */
    STOPPED;

    /** Returns whether the run stays in this state unless it is resumed. */
    public boolean hasEnded() {
        return this != PREPARING && this != QUEUED && this != RUNNING;
    }

    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
