package org.waggle.executor.score.evaluator;

import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Collectors;
import org.waggle.common.data.Group;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;

/** An evaluator that samples several completions per problem and reports a metric for each k, such as pass@k. */
public interface AtKEvaluator extends ChannelEvaluator {
    /** Returns the values of k to report. */
    List<Integer> k();

    /** Returns the minimum score of a correct completion. */
    double threshold();

    /** Returns the metric's name for a value of k. */
    String name(int count);

    /**
     * Returns the metric as a function of k.
     *
     * @param right whether each completion is correct, [completions]
     */
    IntToDoubleFunction metricAtK(Group group, boolean[] right);

    @Override
    default SortedSet<String> metrics() {
        return k().stream().map(this::name).collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Returns the metric for each k that does not exceed the group's number of completions. Completions on which a
     * reward failed do not count.
     */
    @Override
    default SortedMap<String, Double> measure(ScoredGroup group) {
        boolean[] right = right(group);
        IntToDoubleFunction worth = metricAtK(group.group(), right);
        SortedMap<String, Double> measured = new TreeMap<>();
        k().stream()
                .filter(count -> count <= right.length)
                .forEach(count -> measured.put(name(count), worth.applyAsDouble(count)));
        return measured;
    }

    private boolean[] right(ScoredGroup group) {
        Scores scores = scores(channel(), group);
        boolean[] right = new boolean[scores.values().length];
        for (int i = 0; i < right.length; i++) {
            right[i] = scores.values()[i] >= threshold();
        }
        return right;
    }

    /** Returns a group's scores in a reward channel, which must exist. */
    static Scores scores(String channel, ScoredGroup group) {
        Scores scores = group.channels().get(channel);
        if (scores == null) {
            throw RunException.input(
                    "Invalid channel: %s (must be one of %s)",
                    channel, group.channels().keySet());
        }
        return scores;
    }

    /** Returns an error message if a channel that is read does not exist, otherwise the empty string. */
    static String findError(Collection<String> read, Collection<String> channels) {
        return read.stream()
                .filter(channel -> !channels.contains(channel))
                .map(channel ->
                        "channel %s (must be one of the rewards %s)".formatted(channel, new TreeSet<>(channels)))
                .findFirst()
                .orElse("");
    }

    /** Refuses settings that are out of range. */
    static void check(int problems, int samples, List<Integer> k, double threshold, SamplingSettings sampling) {
        Check.that(problems >= 1, "problems", problems, "must be >= 1");
        Check.that(samples >= 1, "samples", samples, "must be >= 1");
        Check.that(
                samples == 1 || sampling.temperature() > 0,
                "samples",
                samples,
                "must be 1 at temperature 0: greedy completions of a problem are all the same");
        Check.that(!k.isEmpty(), "k", k, "must have at least one number");
        for (int count : k) {
            Check.that(count >= 1 && count <= samples, "k", count, "must be from 1 to samples " + samples);
        }
        Check.that(Double.isFinite(threshold), "threshold", threshold, "must be finite");
    }
}
