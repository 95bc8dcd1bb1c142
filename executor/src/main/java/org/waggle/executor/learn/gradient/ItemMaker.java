package org.waggle.executor.learn.gradient;

import java.io.Serializable;
import java.util.List;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.TrainingItem;
import org.waggle.executor.prompt.Prompts;

/** Turns a task's supervised examples into training items. */
@FunctionalInterface
public interface ItemMaker extends Serializable {
    /**
     * Returns the item for one training problem.
     *
     * @param id the item's group id
     * @param index the problem's index
     * @throws org.waggle.common.failure.RunException if it exceeds the model's context length
     */
    TrainingItem item(Prompts prompts, GroupId id, long index);

    /**
     * Returns true if every item is one sequence with one trained token, so that a batch's tokens can be counted
     * without building its items.
     */
    default boolean hasOneToken() {
        return false;
    }

    /** Returns how many consecutive problems {@link #joined} makes one item of. */
    default int problemsPerItem() {
        return 1;
    }

    /**
     * Returns the items to train on, given the {@link #item}s of consecutive problems. The last may hold fewer than
     * {@link #problemsPerItem}.
     */
    default List<TrainingItem> joined(List<TrainingItem> problems) {
        return problems;
    }
}
