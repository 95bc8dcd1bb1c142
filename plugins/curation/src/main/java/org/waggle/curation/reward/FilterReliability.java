package org.waggle.curation.reward;

import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.waggle.common.data.Moments;
import org.waggle.common.recipe.Names;
import org.waggle.driver.run.evaluation.RankingMetric;
import org.waggle.driver.train.stage.heldout.Measurement;
import org.waggle.research.selector.PolicyFiltration;
import org.waggle.research.selector.PolicyFiltration.Filter;

/**
 * How well a reward predicts correctness among the completions that each filter of PF-PPO (arXiv:2409.06957) would
 * train on; the paper picks the filter with the highest R². Completions are weighted by the filter's probabilities and
 * put into bins of similar reward, and each bin's share of correct ones is regressed on its mean reward.
 *
 * <p>The paper does not specify the bins. Here there are ten of equal width, and the regression weights them by their
 * mass, so that a nearly empty one cannot decide it. Standard errors are from a jackknife over blocks of problems.
 */
public final class FilterReliability implements RankingMetric {
    private static final int BINS = 10;
    private static final int BLOCKS = 20;

    private final List<Scored> problems = new ArrayList<>();

    private record Scored(double[] scores, double[] correct) {}

    /**
     * Adds one problem's scores and correctness, each [completions]. Completions without a finite score are skipped.
     */
    @Override
    public void add(double[] scores, boolean[] right) {
        int[] scored = IntStream.range(0, scores.length)
                .filter(i -> Double.isFinite(scores[i]))
                .toArray();
        if (scored.length > 0) {
            problems.add(new Scored(
                    IntStream.of(scored).mapToDouble(i -> scores[i]).toArray(),
                    IntStream.of(scored).mapToDouble(i -> right[i] ? 1 : 0).toArray()));
        }
    }

    /**
     * Returns each filter's R², in [0, 1], as the metric {@code r2/FILTER}. It is 0 if all reward bins have the same
     * mean reward or the same accuracy.
     */
    @Override
    public SortedMap<String, Measurement> measured() {
        SortedMap<String, Measurement> measured = new TreeMap<>();
        filters().forEach((name, filter) -> measured.put("r2/" + name, jackknifed(filter)));
        return measured;
    }

    private static Map<String, UnaryOperator<double[]>> filters() {
        Map<String, UnaryOperator<double[]>> filters = new TreeMap<>();
        filters.put("all", scores -> DoubleStream.of(scores).map(score -> 1).toArray());
        for (Filter filter : Filter.values()) {
            filters.put(Names.of(filter), new PolicyFiltration(filter, 1, 2)::weights);
        }
        return filters;
    }

    private Measurement jackknifed(UnaryOperator<double[]> filter) {
        int blocks = Math.min(BLOCKS, problems.size());
        double[] without = IntStream.range(0, blocks)
                .mapToDouble(block -> rSquared(
                        IntStream.range(0, problems.size())
                                .filter(i -> i % blocks != block)
                                .mapToObj(problems::get)
                                .toList(),
                        filter))
                .toArray();
        return new Measurement(
                rSquared(problems, filter), Moments.of(without).deviation() * Math.sqrt(Math.max(0, blocks - 1)));
    }

    private static double rSquared(List<Scored> problems, UnaryOperator<double[]> filter) {
        DoubleSummaryStatistics range = problems.stream()
                .flatMapToDouble(problem -> DoubleStream.of(problem.scores()))
                .summaryStatistics();
        Map<Integer, Bin> bins = new TreeMap<>();
        for (Scored problem : problems) {
            double[] weights = filter.apply(problem.scores());
            double total = DoubleStream.of(weights).sum();
            for (int i = 0; i < weights.length; i++) {
                double score = problem.scores()[i];
                double weight = weights[i] / total;
                int bin =
                        Math.min(BINS - 1, (int) (BINS * (score - range.getMin()) / (range.getMax() - range.getMin())));
                if (weight > 0) {
                    bins.merge(bin, new Bin(weight, score, problem.correct()[i]), Bin::and);
                }
            }
        }
        return rSquared(List.copyOf(bins.values()));
    }

    private static double rSquared(List<Bin> bins) {
        Bin mean = bins.stream().reduce(Bin::and).orElse(new Bin(0, 0, 0));
        double covariance = 0;
        double ofRewards = 0;
        double ofCorrect = 0;
        for (Bin bin : bins) {
            double reward = bin.reward() - mean.reward();
            double correct = bin.correct() - mean.correct();
            covariance += bin.mass() * reward * correct;
            ofRewards += bin.mass() * reward * reward;
            ofCorrect += bin.mass() * correct * correct;
        }
        return ofRewards * ofCorrect == 0 ? 0 : covariance * covariance / (ofRewards * ofCorrect);
    }

    /** Completions with their total weight, mean reward and mean correctness. */
    private record Bin(double mass, double reward, double correct) {
        Bin and(Bin other) {
            double share = other.mass / (mass + other.mass);
            return new Bin(
                    mass + other.mass,
                    reward + share * (other.reward - reward),
                    correct + share * (other.correct - correct));
        }
    }
}
