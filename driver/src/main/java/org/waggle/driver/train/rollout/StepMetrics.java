package org.waggle.driver.train.rollout;

import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.LoggedMetrics;
import org.waggle.common.data.Moments;
import org.waggle.common.data.SampleSummary;
import org.waggle.common.data.Split;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.episode.RepeatedResults;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.spi.Task;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.train.plan.Lengths;
import org.waggle.driver.train.plan.Step;
import org.waggle.driver.train.stage.GradientStage;

/** Computes the metrics of a batch of rollouts, under their conventional names. */
public final class StepMetrics {
    /** The prefix of the metric names for a reward's accuracy on preference pairs. */
    public static final String PAIR_ACCURACY = "pair_accuracy/";

    private static final List<String> BY_NODE =
            List.of("reward/mean", "frac_reward_zero_std", "completions/mean_length", "entropy");

    /**
     * Matches built-in metric names that a reward must not use, although they are absent from some steps or added
     * later.
     */
    private static final Pattern RESERVED =
            Pattern.compile("step|phase|node|updates|hints|loss|kl|grad_norm|lr|(eval|node|time)/.*");

    private StepMetrics() {}

    /**
     * Returns reward, length and entropy metrics of all sampled completions, selected or not. Means cover the
     * completions that have a reward, and {@code reward/dropped} counts those on which a channel failed.
     *
     * @return empty for an empty batch; {@code reward/std} is the mean of the groups' population standard deviations
     */
    public static SortedMap<String, Double> of(List<GroupSummary> batch) {
        SortedMap<String, Double> metrics = new TreeMap<>();
        List<SampleSummary> samples =
                batch.stream().flatMap(group -> group.samples().stream()).toList();
        if (batch.isEmpty()) {
            return metrics;
        }
        metrics.put("reward/dropped", (double)
                batch.stream().mapToInt(GroupSummary::dropped).sum());
        if (samples.isEmpty()) {
            return metrics;
        }
        metrics.put("reward/mean", mean(samples.stream().mapToDouble(SampleSummary::reward)));
        metrics.put("reward/std", mean(batch.stream().mapToDouble(group -> deviation(group.rewards()))));
        for (String channel : samples.get(0).channels().keySet()) {
            samples.stream()
                    .mapToDouble(
                            sample -> Objects.requireNonNull(sample.channels().get(channel)))
                    .filter(score -> !Double.isNaN(score))
                    .average()
                    .ifPresent(mean -> metrics.put("reward/" + channel, mean));
        }
        metrics.put("frac_reward_zero_std", mean(batch.stream().mapToDouble(group -> group.hasEqualRewards() ? 1 : 0)));
        metrics.put("completions/mean_length", mean(samples.stream().mapToDouble(SampleSummary::trainedTokens)));
        metrics.put(
                "completions/clipped_ratio",
                mean(samples.stream().mapToDouble(sample -> sample.stop() == StopReason.LENGTH ? 1 : 0)));
        metrics.put("entropy", entropyPerToken(samples));
        // Inference servers return no entropies; the objective's metric of this name is logged instead.
        metrics.remove("entropy", Double.NaN);
        addSpreads(samples, metrics);
        return metrics;
    }

    /** Returns the metrics of a phase's batch, without those of the reward if the phase has none. */
    public static SortedMap<String, Double> of(PhaseRecipe phase, List<GroupSummary> batch) {
        SortedMap<String, Double> metrics = of(batch);
        if (!phase.isRewarded()) {
            metrics.keySet().removeAll(Set.of("reward/mean", "reward/std", "reward_std", "frac_reward_zero_std"));
            metrics.remove("reward/dropped", 0.0);
        }
        return metrics;
    }

    private static double entropyPerToken(List<SampleSummary> samples) {
        long tokens = samples.stream().mapToLong(SampleSummary::trainedTokens).sum();
        double total = samples.stream()
                .mapToDouble(sample -> sample.meanEntropy() * sample.trainedTokens())
                .sum();
        return total / Math.max(1, tokens);
    }

    /**
     * Adds the rewards' standard deviations over the whole batch, as in TRL, and the minimum and maximum completion
     * length.
     */
    private static void addSpreads(List<SampleSummary> samples, Map<String, Double> metrics) {
        sampleDeviation(samples.stream().mapToDouble(SampleSummary::reward))
                .ifPresent(std -> metrics.put("reward_std", std));
        for (String channel : samples.get(0).channels().keySet()) {
            sampleDeviation(samples.stream()
                            .mapToDouble(sample ->
                                    Objects.requireNonNull(sample.channels().get(channel))))
                    .ifPresent(std -> metrics.put("reward_std/" + channel, std));
        }
        IntSummaryStatistics lengths =
                samples.stream().mapToInt(SampleSummary::trainedTokens).summaryStatistics();
        metrics.put("completions/min_length", (double) lengths.getMin());
        metrics.put("completions/max_length", (double) lengths.getMax());
    }

    private static OptionalDouble sampleDeviation(DoubleStream scores) {
        double[] values = scores.filter(score -> !Double.isNaN(score)).toArray();
        return values.length < 2
                ? OptionalDouble.empty()
                : OptionalDouble.of(deviation(values) * Math.sqrt(values.length / (values.length - 1.0)));
    }

    /**
     * For groups that are a dataset's preference pairs: {@code pair_accuracy/NAME}, the fraction in which that reward
     * scores the chosen completion higher. A tie or a missing score counts as an error. Empty for single completions.
     */
    static SortedMap<String, Double> ofPairs(List<GroupSummary> batch) {
        SortedMap<String, Double> metrics = new TreeMap<>();
        for (GroupSummary pair : batch) {
            if (pair.samples().size() == 2) {
                Map<String, Double> rejected = pair.sample(1).channels();
                pair.sample(0)
                        .channels()
                        .forEach((name, score) -> metrics.merge(
                                PAIR_ACCURACY + name,
                                score > rejected.getOrDefault(name, Double.NaN) ? 1.0 : 0.0,
                                Double::sum));
            }
        }
        metrics.replaceAll((name, correct) -> correct / batch.size());
        return metrics;
    }

    /** Returns {@code data/epoch}, the passes over the training set after this step; empty for an unbounded task. */
    public static SortedMap<String, Double> ofData(Task task, Step step) {
        SortedMap<String, Double> metrics = new TreeMap<>();
        long size = task.size(Split.TRAIN);
        if (size < Long.MAX_VALUE) {

            metrics.put(
                    "data/epoch",
                    Lengths.followsPasses(step.phase())
                            ? step.passes().after(step.inPhase())
                            : (double) step.nextProblem() / size);
        }
        return metrics;
    }

    /** Returns the metrics of each node's own groups as {@code node/NAME/…}; empty for a single node. */
    static SortedMap<String, Double> ofNodes(List<String> names, List<GroupSummary> batch) {
        SortedMap<String, Double> metrics = new TreeMap<>();
        for (int node = 0; node < names.size() && names.size() > 1; node++) {
            String prefix = "node/" + names.get(node) + "/";
            Map<String, Double> own = of(NodeDecisions.of(node, batch));
            BY_NODE.stream().filter(own::containsKey).forEach(name -> metrics.put(prefix + name, own.get(name)));
        }
        return metrics;
    }

    /**
     * Adds the mean of each metric that rewards logged; a name that Waggle uses itself gets the prefix {@code logged/}.
     */
    public static void addLogged(List<GroupSummary> batch, Map<String, Double> metrics) {
        ofLogged(batch.stream().map(GroupSummary::logged).toList())
                .forEach((name, mean) -> metrics.put(
                        metrics.containsKey(name) || RESERVED.matcher(name).matches() ? "logged/" + name : name, mean));
    }

    /** Aggregates the metrics that the groups' rewards and episodes logged. */
    public static SortedMap<String, Double> ofLogged(List<LoggedMetrics> groups) {
        SortedMap<String, Double> metrics =
                LoggedMetrics.concat(groups.stream()).means();
        metrics.putAll(RepeatedResults.metrics(groups));
        return metrics;
    }

    /** Mean reward of the completions that have one, 0 if none has. */
    public static double reward(List<GroupSummary> batch) {
        return mean(batch.stream().flatMap(group -> group.samples().stream()).mapToDouble(SampleSummary::reward));
    }

    /**
     * Returns the number of tokens that a run has trained on, given its earlier metrics lines and the metrics of this
     * step's updates.
     */
    public static double tokensSoFar(List<MetricsLine> earlier, WeightedSums updates) {
        double before = earlier.isEmpty()
                ? 0
                : earlier.get(earlier.size() - 1).number(GradientStage.TOKENS).orElse(0);
        return before + updates.sums().getOrDefault(GradientStage.TOKENS, new double[1])[0];
    }

    /** Number of sampled tokens. */
    public static long tokens(List<GroupSummary> batch) {
        return batch.stream()
                .flatMap(group -> group.samples().stream())
                .mapToLong(SampleSummary::trainedTokens)
                .sum();
    }

    private static double mean(DoubleStream values) {
        return values.average().orElse(0);
    }

    private static double deviation(double[] values) {
        return Moments.of(values).deviation();
    }
}
