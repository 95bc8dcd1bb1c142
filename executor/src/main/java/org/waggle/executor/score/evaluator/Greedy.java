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
import org.waggle.common.data.Shorthand;
import org.waggle.common.failure.Check;

/**
 * Reports mean score and accuracy with greedy decoding. It has no sampling noise and costs one completion per problem.
 */
@Doc("Reports mean reward (mean-score) and accuracy (pass@1) on the held-out set with greedy decoding.")
public record Greedy(
        @Shorthand @Default("100") @Doc("Maximum number of held-out examples to evaluate, from the start of the set.")
        int problems,

        @Auto(Choice.REWARD) @Doc("Reward channel that scores the completions.")
        String channel,

        @Default("1") @Doc("Minimum score of a correct completion.")
        double threshold,

        @Default("512")
        @Doc("Maximum completion length in tokens, >= 1. The default is capped at half the model's context length.")
        int maxTokens,

        @Default("[]") @Doc("Stop strings. The completion is cut before the first match.")
        List<String> stop)
        implements ChannelEvaluator {
    static final String MEAN_SCORE = "mean-score";
    /** Name of the accuracy metric. */
    public static final String PASS = "pass@1";

    public Greedy {
        Check.that(problems >= 1, "problems", problems, "must be >= 1");
        Check.that(Double.isFinite(threshold), "threshold", threshold, "must be finite");
        Check.that(maxTokens >= 1, "max-tokens", maxTokens, "must be >= 1");
        stop = List.copyOf(stop);
    }

    @Override
    public int samples() {
        return 1;
    }

    @Override
    public SamplingSettings sampling() {
        return new SamplingSettings(0, 0, 1, 0, 0, maxTokens, stop);
    }

    @Override
    public SortedSet<String> metrics() {
        return new TreeSet<>(List.of(MEAN_SCORE, PASS));
    }

    @Override
    public SortedMap<String, Double> measure(ScoredGroup group) {
        double score = Arrays.stream(AtKEvaluator.scores(channel, group).values())
                .average()
                .orElseThrow();
        return new TreeMap<>(Map.of(MEAN_SCORE, score, PASS, score >= threshold ? 1.0 : 0.0));
    }

    @Override
    public boolean supports(String mediaType) {
        return true;
    }
}
