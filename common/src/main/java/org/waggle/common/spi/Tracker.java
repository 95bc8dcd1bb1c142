package org.waggle.common.spi;

/**
 * Shows runs somewhere else while they go on, such as on a server for experiments.
 *
 * <p>It is asked on the driver alone, from a thread of its own: it may wait for others, each time for a bounded while,
 * and nothing that it throws harms the run. What a {@link org.waggle.common.failure.RunException} of kind
 * {@link org.waggle.common.failure.FailureKind#INPUT} refuses is told and left out; after any other failure the session
 * is closed, and the same is given to a new one, again and again until the run has ended.
 */
public interface Tracker extends Component {
    /** What messages call it, with where it is: {@code MLflow at http://localhost:5000}. */
    String title();

    /**
     * Checks that the driver has what the tracker needs, such as a client or credentials. Unlike the other methods, it
     * is called before a new run starts, and a {@link org.waggle.common.failure.RunException} prevents the run.
     */
    default void checkSetup() {}

    /** Begins to show a run, or goes on with one that it has shown before. */
    TrackingSession open(TrackedRun run);
}
