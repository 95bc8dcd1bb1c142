package org.waggle.common.data;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The result of an action.
 *
 * @param observations at least one, unless the episode ends
 * @param rewards the finite rewards of this turn, by name
 * @param terminated whether the episode reached an end of its own, such as success
 * @param truncated whether the environment cut it off
 */
public record Outcome(
        List<Observation> observations, Map<String, Double> rewards, boolean terminated, boolean truncated) {
    /** The episode ends without a turn reward. */
    public static final Outcome TERMINATED = new Outcome(List.of(), Map.of(), true, false);

    public Outcome {
        observations = List.copyOf(observations);
        rewards = Collections.unmodifiableMap(new TreeMap<>(rewards));
    }

    /** Returns an outcome that continues the episode without a turn reward. */
    public static Outcome of(List<Observation> observations) {
        return new Outcome(observations, Map.of(), false, false);
    }
}
