package org.waggle.executor.score.evaluator;

import java.util.List;
import java.util.OptionalDouble;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Moments;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.failure.Check;

/**
 * Measures a reward model r against a gold reward g on the policy's own completions of a problem:
 *
 * <pre>
 * accuracy   = share of the pairs with g(a) &gt; g(b) that have r(a) &gt; r(b); absent if all g are equal
 * best-of-n  = mean g of the completions with the highest r
 * mean-score = mean g
 * </pre>
 */
@Doc("Reports how well a reward model ranks the policy's completions, against a gold reward: pairwise accuracy, and"
        + " the gold reward of its first choice (best-of-n) and of all completions (mean-score).")
public record RewardAccuracy(
        @Default("100") @Doc("Number of held-out examples to evaluate, from the start of the set.")
        int problems,

        @Default("8") @Doc("Completions per prompt, at least 2.")
        int samples,

        @Doc("Reward channel to evaluate, such as a reward model.")
        String judge,

        @Doc("Reward channel with the gold reward.") String channel,

        @Default("{}") @Doc("Sampling parameters.") SamplingSettings sampling)
        implements ChannelEvaluator {
    private static final String ACCURACY = "accuracy";
    private static final String BEST_OF_N = "best-of-n";

    public RewardAccuracy {
        Check.that(samples >= 2, "samples", samples, "must be >= 2");
        AtKEvaluator.check(problems, samples, List.of(1), 0, sampling);
    }

    @Override
    public SortedSet<String> metrics() {
        SortedSet<String> names = MetricOrder.startingWith(Greedy.MEAN_SCORE);
        names.addAll(List.of(ACCURACY, BEST_OF_N));
        return names;
    }

    @Override
    public SortedMap<String, Double> measure(ScoredGroup group) {
        double[] proxy = AtKEvaluator.scores(judge, group).values();
        double[] gold = AtKEvaluator.scores(channel, group).values();
        double highest = DoubleStream.of(proxy).max().orElseThrow();
        double[] ofBest = IntStream.range(0, gold.length)
                .filter(i -> proxy[i] == highest)
                .mapToDouble(i -> gold[i])
                .toArray();
        SortedMap<String, Double> measured = new TreeMap<>();
        accuracy(proxy, gold).ifPresent(accuracy -> measured.put(ACCURACY, accuracy));
        measured.put(BEST_OF_N, Moments.of(ofBest).mean());
        measured.put(Greedy.MEAN_SCORE, Moments.of(gold).mean());
        return measured;
    }

    private static OptionalDouble accuracy(double[] proxy, double[] gold) {
        return IntStream.range(0, gold.length)
                .flatMap(better -> IntStream.range(0, gold.length)
                        .filter(worse -> gold[better] > gold[worse])
                        .map(worse -> proxy[better] > proxy[worse] ? 1 : 0))
                .average();
    }

    @Override
    public List<String> channels() {
        return List.of(judge, channel);
    }

    @Override
    public boolean supports(String mediaType) {
        return true;
    }
}
