package org.waggle.executor.learn.advantage;

import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.DoubleStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Moments;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.failure.Check;
import org.waggle.common.recipe.Components;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.Batch;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.StepContext;

/**
 * Normalizes each reward channel k within the group, adds the channels up, and normalizes the sums over the batch:
 *
 * <pre>s_i = Σ_k w_k (r_ik - mean r_k) / (std r_k + epsilon),    A_i = (s_i - mean s) / (std s + epsilon)</pre>
 *
 * Paper: GDPO (arXiv:2601.05242). As in TRL's {@code normalize_then_sum}, standard deviations have the divisor n - 1,
 * and a channel that does not apply to a completion enters neither the channel's statistics nor that completion's sum.
 * In a run, the weights are those of the phase's composer; see {@link #weighted}.
 */
@Doc("Normalizes each reward channel within the group, sums the channels with the composer's weights, and normalizes"
        + " the sums over the batch (GDPO).")
public record NormalizeThenSum(
        @Default("1e-4") @Doc("Added to each standard deviation, > 0; TRL uses 1e-4.")
        double epsilon) implements AdvantageEstimator {
    public NormalizeThenSum {
        Check.positive("epsilon", epsilon);
    }

    /** Returns whether an estimator is or wraps this one, although the composer is no weighted sum of the channels. */
    public static boolean lacksWeights(AdvantageEstimator estimator, Composer composer, Collection<String> channels) {
        return !Components.find(estimator, NormalizeThenSum.class).isEmpty()
                && channels.stream()
                        .anyMatch(channel -> composer.linearWeight(channel).isEmpty());
    }

    /** Returns an estimator in which this one, at any depth, has the weights of a composer instead of 1. */
    public static AdvantageEstimator weighted(
            AdvantageEstimator estimator, Composer composer, Collection<String> channels) {
        return (AdvantageEstimator) Components.replace(estimator, NormalizeThenSum.class, found -> {
            Map<String, Double> weights = new TreeMap<>();
            channels.forEach(
                    name -> weights.put(name, composer.linearWeight(name).orElseThrow()));
            return found.with(weights);
        });
    }

    private Weighted with(Map<String, Double> weights) {
        return new Weighted(epsilon, weights, new Standardized(0, 1));
    }

    @Override
    public int smallestGroup() {
        return 2;
    }

    @Override
    public boolean usesEntropy() {
        return false;
    }

    @Override
    public AdvantageEstimator fittedTo(Batch batch, StepContext context) {
        return with(Map.of()).fittedTo(batch, context);
    }

    /** Leaves the sums as they are, because there are no batch statistics until the estimator is fitted. */
    @Override
    public float[][] estimate(ScoredGroup group) {
        return with(Map.of()).estimate(group);
    }

    private record Weighted(double epsilon, Map<String, Double> weights, Standardized overBatch)
            implements AdvantageEstimator {
        @Override
        public int smallestGroup() {
            return 2;
        }

        @Override
        public boolean usesEntropy() {
            return false;
        }

        @Override
        public AdvantageEstimator fittedTo(Batch batch, StepContext context) {
            double[] sums = batch.groups().stream()
                    .map(group -> sums(channels(group), group.samples().size()))
                    .flatMapToDouble(Arrays::stream)
                    .toArray();
            return new Weighted(epsilon, weights, standardizing(sums));
        }

        @Override
        public float[][] estimate(ScoredGroup group) {
            SortedMap<String, double[]> channels = new TreeMap<>();
            group.channels().forEach((name, scores) -> channels.put(name, scores.values()));
            return overBatch.estimate(new ScoredGroup(
                    group.group(),
                    group.channels(),
                    sums(channels, group.group().size())));
        }

        private static SortedMap<String, double[]> channels(GroupSummary group) {
            SortedMap<String, double[]> channels = new TreeMap<>();
            int size = group.samples().size();
            for (int i = 0; i < size; i++) {
                for (Map.Entry<String, Double> score :
                        group.samples().get(i).channels().entrySet()) {
                    channels.computeIfAbsent(score.getKey(), name -> new double[size])[i] = score.getValue();
                }
            }
            return channels;
        }

        private double[] sums(SortedMap<String, double[]> channels, int size) {
            double[] sums = new double[size];
            channels.forEach((name, scores) -> {
                double[] normalized = standardizing(scores).advantages(scores);
                for (int i = 0; i < size; i++) {
                    sums[i] += Double.isNaN(scores[i]) ? 0 : weights.getOrDefault(name, 1.0) * normalized[i];
                }
            });
            return sums;
        }

        private Standardized standardizing(double[] values) {
            Moments known = Moments.of(DoubleStream.of(values)
                    .filter(value -> !Double.isNaN(value))
                    .toArray());
            return new Standardized(known.mean(), known.sampleDeviation() + epsilon);
        }
    }
}
