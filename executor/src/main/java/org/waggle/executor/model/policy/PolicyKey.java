package org.waggle.executor.model.policy;

import java.util.Collections;
import java.util.List;

/**
 * Identifies one version of a model's weights on one device, or divided among several.
 *
 * @param run unique for each start of a driver
 * @param model which model, such as the policy, reference or base
 * @param node index of the node that owns it
 * @param version increases whenever the weights change
 * @param inTurn whether a device loads the nodes' weights of this model one at a time
 * @param gpus the GPU, or those among which the model is divided; empty for the CPU
 */
public record PolicyKey(String run, String model, int node, long version, boolean inTurn, List<Integer> gpus) {
    /** Returns the key of a model that has no versions, and whose name tells its device. */
    static PolicyKey frozen(String run, String name, List<Integer> gpus) {
        return new PolicyKey(run, name, 0, 0, false, gpus);
    }

    /**
     * Returns whether opening {@code other} evicts this entry. A driver's runs are sequential, so a key of another run
     * always evicts it.
     */
    boolean isOutdatedBy(PolicyKey other) {
        return !run.equals(other.run)
                || (model.equals(other.model)
                        && gpus.equals(other.gpus)
                        && (isOlderThan(other) || (inTurn && node != other.node)));
    }

    /**
     * Returns whether {@code other} is a later version of these weights on the same devices, and can take their memory.
     */
    boolean isOlderThan(PolicyKey other) {
        return version < other.version
                && equals(new PolicyKey(other.run, other.model, other.node, version, inTurn, other.gpus));
    }

    /**
     * Returns whether {@code other} needs this entry's memory. A GPU holds either whole models, as for rollouts, or the
     * parts of one lane's.
     */
    boolean isDisplacedBy(PolicyKey other) {
        return !gpus.equals(other.gpus) && !Collections.disjoint(gpus, other.gpus);
    }

    /** Returns whether both keys name the same weights, on any devices. */
    boolean hasWeightsOf(PolicyKey other) {
        return run.equals(other.run) && model.equals(other.model) && node == other.node && version == other.version;
    }
}
