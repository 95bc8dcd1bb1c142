package org.waggle.driver.train.store;

import java.util.List;

/**
 * The updates that consumed a sample, according to its row in the rollouts table.
 *
 * @param node index of the policy that generated it
 * @param group name of its group
 * @param sample its index within the group
 * @param updates numbers of the node's optimizer updates, from 1; empty if it wasn't selected
 */
public record ConsumedSample(int node, String group, int sample, List<Long> updates) {
    public ConsumedSample {
        updates = List.copyOf(updates);
    }
}
