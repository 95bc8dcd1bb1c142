package org.waggle.common.spi;

/**
 * A mix-in for a tracker whose user chooses what it gets besides metrics and parameters. A tracker without it gets
 * whatever its session has a method for.
 */
public interface TrackerRequests extends Component {
    /** Returns whether the user has asked for samples, which quote the training data. */
    boolean samples();

    /** Returns whether the user has asked for the final model. */
    default boolean model() {
        return false;
    }
}
