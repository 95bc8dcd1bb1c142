package org.waggle.common.spi;

import java.util.List;
import java.util.OptionalInt;
import org.waggle.common.data.GroupSummary;

/** Decides how many completions each problem of a step gets, in one round or adaptively over several. */
public interface Allocator extends StepComponent {
    /**
     * The number of completions to sample for one problem in one round. {@code problem} is its index in the step, from
     * 0.
     */
    record Allotment(int problem, int samples) implements java.io.Serializable {}

    /**
     * Returns how many completions to sample for each problem in the next round. Called separately for each node until
     * the result is empty.
     *
     * @param problems number of problems in the step
     * @param drawn this node's scored groups so far, one list per round, each ordered by id
     * @param context the step, with a seed for this node and round
     */
    List<Allotment> next(int problems, List<List<GroupSummary>> drawn, StepContext context);

    /**
     * Returns whether {@link #next} will read {@link org.waggle.common.data.SampleSummary#gradientNorm} of a round's
     * completions. Each norm costs another pass of the policy over the completion.
     *
     * @param round rollout round within the step, from 0
     */
    default boolean usesGradientNorms(int round) {
        return false;
    }

    /**
     * Returns the environment for the phase's training episodes. An allocator that chooses start states wraps the
     * recipe's environment; evaluations still use it unwrapped.
     */
    default Environment environment(Environment recipes) {
        return recipes;
    }

    /** Returns the group size if it is fixed and known in advance, for validation and planning. */
    default OptionalInt sizeOfEveryGroup() {
        return OptionalInt.empty();
    }
}
