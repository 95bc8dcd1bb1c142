package org.waggle.driver.report.track;

import org.waggle.common.spi.RunEnd;
import org.waggle.common.spi.TrackedModel;
import org.waggle.common.spi.TrackedStep;

/** An event queued for a tracker. */
sealed interface TrackerEvent {
    /**
     * The run starts or resumes.
     *
     * @param finished the last step that will not be repeated, or 0
     */
    record Start(int finished) implements TrackerEvent {}

    /** The metrics of a finished step. */
    record Metrics(TrackedStep step) implements TrackerEvent {}

    /** A few completions of a step, which are read only when the event is sent. */
    record Samples(int step) implements TrackerEvent {}

    /** The final model. */
    record Model(TrackedModel model) implements TrackerEvent {}

    /** The run's final status, which is always the last event. */
    record End(RunEnd how) implements TrackerEvent {}
}
