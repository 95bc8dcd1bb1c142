package org.waggle.executor.policy;

import java.util.OptionalInt;

/**
 * Identifies one version of a model's weights on one device.
 *
 * @param run unique for each start of a driver
 * @param model which model, such as the policy, reference or base
 * @param node index of the node that owns it
 * @param version increases whenever the weights change
 * @param inTurn whether a device loads the nodes' weights of this model one at a time
 * @param gpu index of the GPU; empty for the CPU
 */
public record PolicyKey(String run, String model, int node, long version, boolean inTurn, OptionalInt gpu) {
    /** Returns the key of a model that has no versions, and whose name tells its device. */
    static PolicyKey frozen(String run, String name) {
        return new PolicyKey(run, name, 0, 0, false, OptionalInt.empty());
    }

    /**
     * Returns whether opening {@code other} evicts this entry. A driver's runs are sequential, so a key of another run
     * always evicts it.
     */
    boolean isOutdatedBy(PolicyKey other) {
        return !run.equals(other.run) || (model.equals(other.model) && isOlderOrInTurnBefore(other));
    }

    /** Returns whether both keys name the same weights, on any devices. */
    boolean hasWeightsOf(PolicyKey other) {
        return run.equals(other.run) && model.equals(other.model) && node == other.node && version == other.version;
    }

    private boolean isOlderOrInTurnBefore(PolicyKey other) {
        return node == other.node ? version < other.version : inTurn && gpu.equals(other.gpu);
    }
}
