package org.waggle.search.training;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Moments;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Sampler;
import org.waggle.executor.score.evaluator.ChannelEvaluator;
import org.waggle.executor.score.evaluator.Greedy;

/**
 * Evaluates a sampler together with the policy. With r the index of a group's first correct completion, hit@k is 1[r
 * &lt; k], and ndcg@k is that times 1 / log₂(r + 2).
 */
@Doc("Evaluates completions that a sampler finds: mean-score and pass@1, the sampler's cost, and for ranked"
        + " completions hit@k and ndcg@k.")
public record SearchEvaluator(
        @Default("plain") @Doc("The sampler. With several rewards, its channel must name the one that guides it.")
        Sampler sampler,

        @Default("100") @Doc("Number of held-out examples to evaluate, from the start of the set.")
        int problems,

        @Default("1") @Doc("Completions per prompt.") int samples,

        @Default("[]") @Doc("Values of k for hit@k and ndcg@k, each from 1 to samples.")
        List<Integer> k,

        @Auto(Choice.REWARD) @Doc("Reward channel that scores the completions.")
        String channel,

        @Default("1") @Doc("Minimum score of a correct completion.")
        double threshold)
        implements ChannelEvaluator {
    private static final String MEAN_SCORE = "mean-score";

    public SearchEvaluator {
        Check.that(problems >= 1, "problems", problems, "must be >= 1");
        Check.that(samples >= 1, "samples", samples, "must be >= 1");
        k.forEach(count ->
                Check.that(count >= 1 && count <= samples, "k", count, "must be from 1 to samples " + samples));
        Check.that(Double.isFinite(threshold), "threshold", threshold, "must be finite");
        k = List.copyOf(k);
    }

    @Override
    public SamplingSettings sampling() {
        return sampler.settings();
    }

    @Override
    public Optional<Sampler> search() {
        return Optional.of(sampler);
    }

    @Override
    public SortedSet<String> metrics() {
        SortedSet<String> metrics = new TreeSet<>(List.of(MEAN_SCORE, Greedy.PASS));
        k.forEach(count -> metrics.addAll(List.of("hit@" + count, "ndcg@" + count)));
        return metrics;
    }

    @Override
    public SortedMap<String, Double> measure(ScoredGroup group) {
        double[] scores = Objects.requireNonNull(group.channels().get(channel)).values();
        int[] correct = IntStream.range(0, scores.length)
                .filter(i -> scores[i] >= threshold)
                .map(i -> group.group().completions().get(i).sample())
                .toArray();
        SortedMap<String, Double> measured = new TreeMap<>();
        measured.put(MEAN_SCORE, Moments.of(scores).mean());
        measured.put(Greedy.PASS, (double) correct.length / scores.length);
        for (int count : k) {
            boolean isHit = correct.length > 0 && correct[0] < count;
            measured.put("hit@" + count, isHit ? 1.0 : 0.0);
            measured.put("ndcg@" + count, isHit ? RankingReward.discount(correct[0]) : 0.0);
        }
        return measured;
    }

    @Override
    public boolean supports(String mediaType) {
        return sampler.supports(mediaType);
    }
}
