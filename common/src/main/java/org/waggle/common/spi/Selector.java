package org.waggle.common.spi;

import java.util.List;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Pick;

/**
 * Chooses a step's training items from the whole batch. Advantages are estimated afterwards, for the selected groups,
 * so a selector that needs them must compute its own from the rewards.
 */
public interface Selector extends StepComponent {
    /**
     * Returns the training items, in any order; empty if nothing is worth training on. Called once per node and step.
     *
     * @param batch one node's groups in this step, ordered by id
     * @param context the step, with a seed for this node's selection
     */
    List<Pick> select(List<GroupSummary> batch, StepContext context);

    /** Returns whether every item is a pair with the chosen completion first, as pairwise objectives require. */
    default boolean picksPairs() {
        return false;
    }
}
