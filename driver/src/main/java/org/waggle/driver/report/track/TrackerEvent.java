package org.waggle.driver.report.track;

import org.waggle.common.spi.RunEnd;
import org.waggle.common.spi.TrackedModel;
import org.waggle.common.spi.TrackedStep;
import org.waggle.common.spi.Tracker;

/** An event queued for a tracker. */
sealed interface TrackerEvent {
    /** Returns whether a tracker may get this event. */
    default boolean isFor(Tracker tracker) {
        return true;
    }

    /**
     * The run starts or resumes.
     *
     * @param finished the last step that will not be repeated, or 0
     */
    record Start(int finished) implements TrackerEvent {}

    /** The metrics of a finished step. */
    record Metrics(TrackedStep step) implements TrackerEvent {}

    /** A few completions of a step, which are read only when the event is sent. */
    record Samples(int step) implements TrackerEvent {
        @Override
        public boolean isFor(Tracker tracker) {
            return tracker.wantsSamples();
        }
    }

    /** The final model. */
    record Model(TrackedModel model) implements TrackerEvent {
        @Override
        public boolean isFor(Tracker tracker) {
            return tracker.wantsModel();
        }
    }

    /** The run's final status, which is always the last event. */
    record End(RunEnd how) implements TrackerEvent {}
}
