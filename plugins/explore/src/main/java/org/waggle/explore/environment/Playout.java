package org.waggle.explore.environment;

import java.io.Serializable;
import java.util.List;

/**
 * A finished episode.
 *
 * @param behavior its hand-made descriptor
 * @param image the view of its final state from which a descriptor is learned
 */
public record Playout(List<Transition> transitions, double[] behavior, double[] image) implements Serializable {
    /** An action, the observation before it, and its rewards. */
    public record Transition(double[] observation, double[] action, double reward, double auxiliaryReward)
            implements Serializable {}

    /** Returns the undiscounted sum of the true rewards. */
    public double totalReward() {
        return transitions.stream().mapToDouble(Transition::reward).sum();
    }
}
