package org.waggle.driver.train.store;

import java.util.Comparator;
import java.util.SortedMap;

/**
 * The columns of a rollouts table row that are shown to users.
 *
 * @param step global step
 * @param node index of the policy that generated it
 * @param group name of its group
 * @param sample its index within the group
 * @param answer the ground truth; empty if the problem has none
 * @param reward the composed reward
 * @param rewards the reward of each channel, by name
 * @param advantage mean over its tokens; NaN if none was estimated
 * @param isTrained whether an update consumed it
 */
public record StoredSample(
        int step,
        int node,
        String group,
        int sample,
        String prompt,
        String completion,
        String answer,
        double reward,
        SortedMap<String, Double> rewards,
        double advantage,
        boolean isTrained) {
    /** Orders samples round-robin over their groups, independently of the file layout. */
    static final Comparator<StoredSample> VARIETY = Comparator.comparingInt(StoredSample::sample)
            .thenComparing(StoredSample::group)
            .thenComparingInt(StoredSample::node);
}
