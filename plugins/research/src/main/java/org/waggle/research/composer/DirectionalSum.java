package org.waggle.research.composer;

import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.StepContext;

/**
 * Reward = Σ v_i × channel_i, where v is the direction that the task {@code directional} assigned to the problem.
 * Channels without a weight in v are ignored. Paper: Directional Preference Alignment (arXiv:2402.18571).
 */
@Doc("Sums the reward channels with the per-prompt weights of the directional task. A blank completion, which a reward"
        + " for brevity would favor, scores 1 less than the lowest sum in its group.")
public record DirectionalSum() implements Composer {
    /** Returns the name of the problem column that holds a reward's numeric weight. */
    public static String column(String reward) {
        return "direction." + reward;
    }

    @Override
    public double[] compose(Group group, SortedMap<String, Scores> channels, StepContext context) {
        double[] rewards = new double[group.size()];
        SortedMap<String, Scores> directed = new TreeMap<>(channels);
        directed.keySet().removeIf(channel -> !group.problem().extra().containsKey(column(channel)));
        directed.forEach((channel, scores) -> {
            double weight = Double.parseDouble(group.problem().extra().getOrDefault(column(channel), ""));
            for (int i = 0; i < rewards.length; i++) {
                rewards[i] += weight * scores.values()[i];
            }
        });
        if (directed.isEmpty()) {
            throw RunException.input(
                    "Missing value: direction of problem %s (the composer directional weighs the rewards %s"
                            + " by it; the task directional provides it)",
                    group.problem().id(), channels.keySet());
        }
        double lowest = Arrays.stream(rewards).min().orElse(0);
        for (int i = 0; i < rewards.length; i++) {
            if (group.completions().get(i).text().isBlank()) {
                rewards[i] = lowest - 1;
            }
        }
        return rewards;
    }
}
