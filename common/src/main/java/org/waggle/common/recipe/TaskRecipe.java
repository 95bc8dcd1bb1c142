package org.waggle.common.recipe;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Task;

/** A task and its rewards on their own, as used by {@code waggle evaluate}. */
@Doc("A task and its reward functions.")
public record TaskRecipe(
        @Doc("Dataset or problem generator.") Task task,

        @Doc("Reward functions by name. Each scores every completion and forms one reward channel.")
        Map<String, Reward> rewards) {
    public TaskRecipe {
        Check.that(!rewards.isEmpty(), "rewards", "{}", "must name at least one reward channel");
        rewards = new TreeMap<>(rewards);
    }

    /** The channels in the order of their names. */
    public SortedMap<String, Reward> channels() {
        return new TreeMap<>(rewards);
    }
}
