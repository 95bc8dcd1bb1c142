package org.waggle.executor.composer;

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

/**
 * Another composer over channels that are 0 wherever a channel of higher priority stays below its threshold:
 *
 * <pre>r'_i = r_i Π_{j: priority_j > priority_i} [r_j >= threshold_j]</pre>
 *
 * So what counts most always counts, and what is easily had, such as a right form, counts only beside it; penalties of
 * lower priority vanish with the rest. Paper: Gated Reward Accumulation (arXiv:2508.10548). {@link Gated} differs: it
 * has one gate, and a fixed reward where that is closed.
 */
@Doc("Zeroes each reward channel unless all higher-priority channels reach their thresholds.")
public record GatedByPriority(
        @Doc("Priority and threshold by channel. Unlisted channels have priority 0.")
        Map<String, Gate> gates,

        @Default("weighted-sum") @Doc("Composer applied after gating.")
        Composer composer)
        implements Composer {
    /** Sorts the gates. */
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

    private boolean isOpen(int priority, SortedMap<String, Scores> channels, int place) {
        return channels.entrySet().stream().allMatch(channel -> {
            Gate gate = gates.get(channel.getKey());
            return gate == null
                    || gate.priority() <= priority
                    || !channel.getValue().applies(place)
                    || channel.getValue().values()[place] >= gate.threshold();
        });
    }

    @Override
    public String objection(Collection<String> channels) {
        return channels.containsAll(gates.keySet())
                ? composer.objection(channels)
                : "gates %s (must be among the rewards %s)".formatted(gates.keySet(), new TreeSet<>(channels));
    }
}
