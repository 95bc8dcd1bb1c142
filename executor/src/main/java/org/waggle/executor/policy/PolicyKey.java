package org.waggle.executor.policy;

import java.io.Serializable;

/**
 * Identifies one version of a model's weights.
 *
 * @param run unique for each start of a driver
 * @param model which model, such as the policy, reference or base
 * @param node index of the node that owns it
 * @param version increases whenever the weights change
 * @param inTurn whether the nodes' weights of this model are loaded one at a time
 */
public record PolicyKey(String run, String model, int node, long version, boolean inTurn) implements Serializable {
    /**
     * Returns whether opening {@code other} evicts this entry. A driver's runs are sequential, so a key of another run
     * always evicts it.
     */
    boolean isOutdatedBy(PolicyKey other) {
        return !run.equals(other.run) || (model.equals(other.model) && isOlderOrInTurnBefore(other));
    }

    private boolean isOlderOrInTurnBefore(PolicyKey other) {
        return node == other.node ? version < other.version : inTurn;
    }
}
