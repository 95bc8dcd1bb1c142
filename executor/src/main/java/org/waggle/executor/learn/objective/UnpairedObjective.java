package org.waggle.executor.learn.objective;

import java.util.Optional;
import java.util.function.DoubleSupplier;
import org.waggle.common.recipe.Components;
import org.waggle.common.spi.Objective;

/**
 * An objective that trains a policy on single completions, each labelled as desirable (1) or undesirable (0). An item
 * holds several of them, and the advantage of their tokens is the label.
 *
 * <p>An item may also hold mismatched sequences: its prompts, each with the completion of another. They have no trained
 * tokens, and an advantage of 1 where the completion's own sequence has one.
 */
public interface UnpairedObjective extends Objective {
    /** Returns the number of labelled completions of an item. A batch's last item may have fewer. */
    int completionsPerItem();

    /** Returns whether an item has a mismatched sequence for each labelled completion. */
    boolean readsMismatched();

    /**
     * Returns the objective that trains on a dataset.
     *
     * @param desirableShare counts the share of its training rows that are desirable, in [0, 1]
     */
    default UnpairedObjective forLabels(DoubleSupplier desirableShare) {
        return this;
    }

    /** Returns the most sequences of an item, in a batch of {@code batchSize} labelled completions. */
    default int sequencesPerItem(int batchSize) {
        return Math.min(batchSize, completionsPerItem()) * (readsMismatched() ? 2 : 1);
    }

    /** Returns the unpaired objective that an objective is or wraps, if any. */
    static Optional<UnpairedObjective> in(Objective objective) {
        return Components.find(objective, UnpairedObjective.class).stream().findFirst();
    }
}
