package org.waggle.executor.evaluator;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.spi.Evaluator;

/**
 * The mean score of drawn completions: the expected reward that a policy is trained for. {@code greedy} says what its
 * most likely completion scores, which may be far from it where many replies are possible.
 */
@Doc(
        "What drawn completions of held-out problems score on average (mean-score), for rewards that aren't right or wrong.")
public record MeanScore(
        @Default("100") @Doc("Held-out problems to take, from the first.")
        int problems,

        @Default("4") @Doc("Completions of each problem.") int samples,

        @Auto(Choice.REWARD) @Doc("Reward channel that judges.")
        String channel,

        @Default("{}") @Doc("How completions are drawn; temperature 0 is greedy and goes with one sample.")
        SamplingSettings sampling)
        implements Evaluator {
    /** Checks every range. */
    public MeanScore {
        Tries.check(problems, samples, List.of(1), 0, sampling);
    }

    @Override
    public SortedSet<String> metrics() {
        return new TreeSet<>(List.of(Greedy.MEAN_SCORE));
    }

    @Override
    public SortedMap<String, Double> measure(ScoredGroup group) {
        double[] scores = Tries.scores(channel, group).values();
        return new TreeMap<>(
                Map.of(Greedy.MEAN_SCORE, Arrays.stream(scores).average().orElseThrow()));
    }

    @Override
    public boolean readsChannel(String name) {
        return name.equals(channel);
    }

    @Override
    public String objection(Collection<String> channels) {
        return Tries.objection(channel, channels);
    }
}
