package org.waggle.agents.composer;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.score.composer.Gated;

/**
 * Zeroes each channel if a higher-priority channel is below its threshold, then applies another composer:
 *
 * <pre>{@code r'_i = r_i Π_{j: priority_j > priority_i} [r_j >= threshold_j]}</pre>
 *
 * So the top-priority reward always counts, and easy rewards, such as a correct format, count only together with it.
 * Lower-priority penalties are zeroed too. Paper: Gated Reward Accumulation (arXiv:2508.10548). By contrast,
 * {@link Gated} has a single gate and gives a fixed reward when it fails.
 */
@Doc("Zeroes each reward channel unless all higher-priority channels reach their thresholds.")
public record GatedByPriority(
        @Doc("Priority and threshold by channel. Unlisted channels have priority 0.")
        Map<String, Gate> gates,

        @Default("weighted-sum") @Doc("Composer applied after gating.")
        Composer composer)
        implements Composer {
    public GatedByPriority {
        Check.that(!gates.isEmpty(), "gates", gates, "must name at least one reward channel");
        gates = Collections.unmodifiableMap(new TreeMap<>(gates));
    }

    @Override
    public double[] compose(Group group, SortedMap<String, Scores> channels, StepContext context) {
        return composer.compose(group, gated(channels), context);
    }

    @Override
    public double[] turnRewards(SortedMap<String, Scores> channels, int index, int turns) {
        return composer.turnRewards(gated(channels), index, turns);
    }

    private SortedMap<String, Scores> gated(SortedMap<String, Scores> channels) {
        SortedMap<String, Scores> counting = new TreeMap<>(channels);
        counting.replaceAll((name, scores) -> {
            double[] values = scores.values().clone();
            double[][] steps = scores.steps().clone();
            for (int i = 0; i < values.length; i++) {
                if (!isOpen(priority(name), channels, i)) {
                    values[i] = 0;
                    steps[i] = new double[steps[i].length];
                }
            }
            return new Scores(values, steps, scores.remarks());
        });
        return counting;
    }

    private int priority(String channel) {
        Gate gate = gates.get(channel);
        return gate == null ? 0 : gate.priority();
    }

    private boolean isOpen(int priority, SortedMap<String, Scores> channels, int index) {
        return channels.entrySet().stream().allMatch(channel -> {
            Gate gate = gates.get(channel.getKey());
            return gate == null
                    || gate.priority() <= priority
                    || !channel.getValue().applies(index)
                    || channel.getValue().values()[index] >= gate.threshold();
        });
    }

    @Override
    public String objection(Collection<String> channels) {
        return channels.containsAll(gates.keySet())
                ? composer.objection(channels)
                : "gates %s (must be among the rewards %s)".formatted(gates.keySet(), new TreeSet<>(channels));
    }
}
