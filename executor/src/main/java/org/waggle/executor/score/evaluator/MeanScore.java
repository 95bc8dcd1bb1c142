package org.waggle.executor.score.evaluator;

import java.util.Arrays;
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

/**
 * Reports the mean score of sampled completions, which estimates the expected reward that training maximizes. The score
 * from {@code greedy} can be very different when many completions are plausible.
 */
@Doc("Reports the mean reward (mean-score) of sampled completions on the held-out set, for continuous" + " rewards.")
public record MeanScore(
        @Default("100") @Doc("Number of held-out examples to evaluate, from the start of the set.")
        int problems,

        @Default("4") @Doc("Completions per prompt.") int samples,

        @Auto(Choice.REWARD) @Doc("Reward channel that scores the completions.")
        String channel,

        @Default("{}") @Doc("Sampling parameters. Temperature 0 is greedy decoding and requires samples: 1.")
        SamplingSettings sampling)
        implements ChannelEvaluator {
    public MeanScore {
        AtKEvaluator.check(problems, samples, List.of(1), 0, sampling);
    }

    @Override
    public SortedSet<String> metrics() {
        return new TreeSet<>(List.of(Greedy.MEAN_SCORE));
    }

    @Override
    public SortedMap<String, Double> measure(ScoredGroup group) {
        double[] scores = AtKEvaluator.scores(channel, group).values();
        return new TreeMap<>(
                Map.of(Greedy.MEAN_SCORE, Arrays.stream(scores).average().orElseThrow()));
    }

    @Override
    public boolean supports(String mediaType) {
        return true;
    }
}
