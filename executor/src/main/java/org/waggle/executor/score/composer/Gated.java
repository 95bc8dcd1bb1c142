package org.waggle.executor.score.composer;

import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeSet;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Penalty;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.StepContext;

/** Uses another composer's reward if one channel reaches a threshold, and a penalty otherwise. */
@Doc("Withholds the reward unless one channel, such as a format check, reaches a threshold.")
public record Gated(
        @Doc("Reward channel used as the gate.") String channel,

        @Default("1") @Doc("Minimum score that passes the gate.")
        double threshold,

        @Default("lowest")
        @Doc(
                "Reward of a completion that fails the gate; lowest is 0, or the group's lowest reward if that is negative.")
        Penalty otherwise,

        @Default("weighted-sum") @Doc("Composer for completions that pass the gate.")
        Composer composer)
        implements Composer {
    public Gated {
        Check.that(Double.isFinite(threshold), "threshold", threshold, "must be finite");
    }

    @Override
    public double[] compose(Group group, SortedMap<String, Scores> channels, StepContext context) {
        Scores gate = channels.get(channel);
        if (gate == null) {
            throw RunException.input("Invalid channel: %s (must be one of %s)", channel, channels.keySet());
        }
        double[] rewards = composer.compose(group, channels, context);
        double failed = otherwise.among(rewards);
        for (int i = 0; i < rewards.length; i++) {
            if (gate.applies(i) && gate.values()[i] < threshold) {
                rewards[i] = failed;
            }
        }
        return rewards;
    }

    @Override
    public String objection(Collection<String> channels) {
        return channels.contains(channel)
                ? composer.objection(channels)
                : "channel %s (must be one of the rewards %s)".formatted(channel, new TreeSet<>(channels));
    }

    @Override
    public boolean uses(String other) {
        return channel.equals(other) || composer.uses(other);
    }
}
