package org.waggle.common.spi;

import java.util.List;
import org.waggle.common.data.Group;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Scores;

/**
 * A reward that learns from the rollouts of its phase. Like a {@link StepComponent}'s numbers, its state is kept for
 * each node, saved with every checkpoint, and empty when a phase begins. A step scores and observes all its groups with
 * the state that the previous step left. No method may modify the arrays that it receives.
 */
public interface LearnedReward extends Reward {
    /** Scores a group using the given learned state. The contract of {@link Reward#score} applies. */
    Scores score(Group group, byte[] state, StepContext context);

    /**
     * Scores with the empty state. Evaluations call this method, so that their scores stay comparable between steps.
     */
    @Override
    default Scores score(Group group, StepContext context) {
        return score(group, new byte[0], context);
    }

    /**
     * Extracts from a group the data needed to update the state. Runs on an executor without a time limit; the result
     * goes to the driver.
     *
     * @param group the group without its dropped completions, so possibly empty
     * @param context the step, with a seed for this reward and group
     */
    byte[] observe(ScoredGroup group, byte[] state, StepContext context);

    /**
     * Returns the state for the next step, which is broadcast. Runs on the driver, without a time limit.
     *
     * @param observations of the groups that the node sampled, in the order of their ids
     * @param context the step, with a seed of this reward and node
     */
    byte[] after(byte[] state, List<byte[]> observations, StepContext context);
}
