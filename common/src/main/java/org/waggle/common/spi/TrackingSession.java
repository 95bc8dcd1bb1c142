package org.waggle.common.spi;

import java.util.List;

/**
 * A tracker's session for one run, used by one thread. Data may be resent after a resume or a failure, and the session
 * must skip what it has already logged.
 */
public interface TrackingSession extends AutoCloseable {
    /** Logs all steps that ended since the previous call: at least one, in ascending order. */
    void steps(List<TrackedStep> steps);

    /**
     * Logs a few of a step's completions. Not called for every step.
     *
     * @param samples at least one
     */
    default void samples(int step, List<TrackedSample> samples) {}

    /** Receives the run's final model. */
    default void model(TrackedModel model) {}

    /** Records how the run ended. No more data follows. */
    default void end(RunEnd end) {}

    /** Releases resources. Also called after a failure. */
    @Override
    default void close() {}
}
