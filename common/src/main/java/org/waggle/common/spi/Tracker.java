package org.waggle.common.spi;

/**
 * Logs a run's progress to an external system, such as an experiment tracking server.
 *
 * <p>It is called only on the driver, from its own thread. It may block for a bounded time, and its exceptions never
 * fail the run. Data rejected with a {@link org.waggle.common.failure.RunException} of kind
 * {@link org.waggle.common.failure.FailureKind#INPUT} is reported and skipped. After any other failure the session is
 * closed and the data is retried in a new one, until the run ends.
 */
public interface Tracker extends Component {
    /** Returns its name and location for messages: {@code MLflow at http://localhost:5000}. */
    String title();

    /** Returns whether its session gets samples, which quote the training data. */
    default boolean wantsSamples() {
        return true;
    }

    /** Returns whether its session gets the final model. */
    default boolean wantsModel() {
        return true;
    }

    /** Starts or resumes tracking a run. */
    TrackingSession open(TrackedRun run);
}
