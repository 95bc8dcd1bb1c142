package org.waggle.common.spi;

import java.util.Collection;
import java.util.OptionalDouble;
import java.util.SortedMap;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;

/** Combines several reward channels into one reward, such as by summing, gating or shaping. */
public interface Composer extends Component {
    /**
     * Returns the composed reward of each completion, [completions], finite.
     *
     * @param channels the group's scores by reward name; a score is 0 unless it {@link Scores#applies}
     * @param context the step, with a seed for composing this group
     */
    double[] compose(Group group, SortedMap<String, Scores> channels, StepContext context);

    /**
     * Returns the part of an episode's composed reward that each turn earned, [turns], or an empty array. Estimators
     * that assign credit by token add the remaining reward to the last turn.
     *
     * @param channels as for {@link #compose}; {@link Scores#steps} are turn rewards if there is one for each turn
     * @param index the episode's index in the channels' scores
     */
    default double[] turnRewards(SortedMap<String, Scores> channels, int index, int turns) {
        return new double[0];
    }

    /** Returns an error message about missing or unused channels; empty if they are valid. */
    default String objection(Collection<String> channels) {
        return "";
    }

    /** False if the channel has no effect on the composed reward, and is only logged. */
    default boolean uses(String channel) {
        return true;
    }

    /** Returns a channel's weight if the composed reward is a weighted sum. */
    default OptionalDouble linearWeight(String channel) {
        return OptionalDouble.empty();
    }
}
