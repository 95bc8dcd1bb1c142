package org.waggle.common.recipe;

import java.util.Map;
import java.util.OptionalDouble;
import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.InvalidValueException;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;

/** The reward settings of a recipe on their own, as used by {@code waggle reward}. */
@Doc("Reward functions and how they are combined.")
public record RewardRecipe(
        @Doc("Reward functions by name. Each scores every completion and forms one reward channel.")
        Map<String, Reward> rewards,

        @Default("weighted-sum") @Doc("Combines the reward channels into one reward.")
        Composer composer) {
    /** Sorts the channels, and checks that the composer accepts them. */
    public RewardRecipe {
        Check.that(!rewards.isEmpty(), "rewards", "{}", "must name at least one reward channel");
        String error = composer.objection(rewards.keySet());
        if (!error.isEmpty()) {
            throw new InvalidValueException("composer", error);
        }
        rewards = new TreeMap<>(rewards);
    }

    /** Returns a recipe with one channel, whose score is the reward. */
    public static RewardRecipe of(String channel, Reward reward) {
        return new RewardRecipe(Map.of(channel, reward), new OnlyChannel());
    }

    private record OnlyChannel() implements Composer {
        @Override
        public double[] compose(Group group, SortedMap<String, Scores> channels, StepContext context) {
            return channels.values().iterator().next().values();
        }

        @Override
        public OptionalDouble linearWeight(String channel) {
            return OptionalDouble.of(1);
        }
    }

    /** The channels in the order of their names. */
    public SortedMap<String, Reward> channels() {
        return new TreeMap<>(rewards);
    }
}
