package org.waggle.executor.score.evaluator;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Moments;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Scores;
import org.waggle.common.data.StopReason;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Evaluator;

/** Scores the same completions with several rewards, as the evaluation of TRL's GRPO and RLOO trainers does. */
@Doc(
        "Reports the mean of each reward (rewards/NAME/mean), their weighted sum (mean-score) and completion lengths, all from the same completions.")
public record AllRewards(
        @Default("100") @Doc("Number of held-out examples to evaluate, from the start of the set.")
        int problems,

        @Default("4") @Doc("Completions per prompt.") int samples,

        @Auto(Choice.TRAINED_WEIGHTS) @Doc("Weight of each reward channel in mean-score.")
        Map<String, Double> weights,

        @Default("{}") @Doc("Sampling parameters. Temperature 0 is greedy decoding and requires samples: 1.")
        SamplingSettings sampling)
        implements Evaluator {
    private static final String LENGTH = "completions/mean_length";
    private static final String CLIPPED = "completions/clipped_ratio";
    private static final String EQUAL = "frac_reward_zero_std";

    public AllRewards {
        AtKEvaluator.check(problems, samples, List.of(1), 0, sampling);
        Check.that(
                !weights.isEmpty() && weights.values().stream().allMatch(Double::isFinite),
                "weights",
                weights,
                "must have a finite weight for at least one reward");
        weights = new TreeMap<>(weights);
    }

    @Override
    public SortedSet<String> metrics() {
        SortedSet<String> names = MetricOrder.startingWith(Greedy.MEAN_SCORE);
        names.addAll(List.of(LENGTH, CLIPPED, EQUAL));
        weights.keySet().forEach(channel -> names.add(meanOf(channel)));
        return names;
    }

    private static String meanOf(String channel) {
        return "rewards/" + channel + "/mean";
    }

    @Override
    public SortedMap<String, Double> measure(ScoredGroup group) {
        SortedMap<String, Double> measured = new TreeMap<>();
        List<Completion> completions = group.group().completions();
        double[] totals = new double[completions.size()];
        weights.forEach((channel, weight) -> {
            Scores scores = AtKEvaluator.scores(channel, group);
            Arrays.setAll(totals, i -> totals[i] + weight * scores.values()[i]);
            IntStream.range(0, totals.length)
                    .filter(scores::applies)
                    .mapToDouble(i -> scores.values()[i])
                    .average()
                    .ifPresent(mean -> measured.put(meanOf(channel), mean));
        });
        measured.put(Greedy.MEAN_SCORE, Moments.of(totals).mean());
        measured.put(EQUAL, Arrays.stream(totals).allMatch(total -> total == totals[0]) ? 1.0 : 0.0);
        measured.put(LENGTH, completions.stream().collect(Collectors.averagingInt(Completion::sampledLength)));
        measured.put(
                CLIPPED,
                completions.stream().collect(Collectors.averagingInt(one -> one.stop() == StopReason.LENGTH ? 1 : 0)));
        return measured;
    }

    @Override
    public boolean readsChannel(String name) {
        return weights.containsKey(name);
    }

    @Override
    public boolean supports(String mediaType) {
        return true;
    }

    @Override
    public String objection(Collection<String> channels) {
        return AtKEvaluator.findError(weights.keySet(), channels);
    }
}
