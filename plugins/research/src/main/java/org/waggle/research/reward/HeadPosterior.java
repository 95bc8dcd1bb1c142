package org.waggle.research.reward;

import java.nio.DoubleBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Seed;
import org.waggle.executor.learn.objective.Logistic;

/**
 * PR-LSVI's Gaussian posterior (arXiv:2310.14554) over a linear correction θ to a reward model. A comparison has the
 * feature difference x and the reward model's margin m, and P(first is preferred) = σ(m + θᵀx):
 *
 * <pre>
 * mean       = argmax Σ log-likelihood - ridge / 2 × |θ|²
 * covariance = (ridge × I + Σ x xᵀ / 4)⁻¹
 * </pre>
 *
 * The factor 1/4, which bounds σ', is the paper's scale σ_r = 2.
 *
 * @param mean [d]
 * @param root a square root of the covariance, S Sᵀ, [d][d]
 */
public record HeadPosterior(double[] mean, double[][] root) {
    private static final double CURVATURE = 0.25;
    private static final int ITERATIONS = 20;

    /**
     * Two completions, and how likely the first is preferred.
     *
     * @param difference the first one's features minus the second's, [d]
     */
    public record Comparison(double[] difference, double margin, double label) {
        /** Reads what {@link #values} wrote, at the buffer's position. */
        static Comparison read(DoubleBuffer buffer, int dimensions) {
            return new Comparison(next(buffer, dimensions), buffer.get(), buffer.get());
        }

        /** Serializes the comparison as d + 2 values: the feature difference, the margin and the label. */
        DoubleStream values() {
            return DoubleStream.concat(DoubleStream.of(difference), DoubleStream.of(margin, label));
        }
    }

    /** Reads what {@link #values} wrote, at the buffer's position. */
    static HeadPosterior read(DoubleBuffer buffer, int dimensions) {
        return new HeadPosterior(
                next(buffer, dimensions),
                Stream.generate(() -> next(buffer, dimensions))
                        .limit(dimensions)
                        .toArray(double[][]::new));
    }

    private static double[] next(DoubleBuffer buffer, int count) {
        double[] values = new double[count];
        buffer.get(values);
        return values;
    }

    /** Serializes the posterior as d + d² values: the mean, then the covariance's square root. */
    DoubleStream values() {
        return Stream.concat(Stream.of(mean), Stream.of(root)).flatMapToDouble(DoubleStream::of);
    }

    /** Returns the posterior before any comparison. */
    public static HeadPosterior prior(int dimensions, double ridge) {
        double[][] root = new double[dimensions][dimensions];
        IntStream.range(0, dimensions).forEach(i -> root[i][i] = 1 / Math.sqrt(ridge));
        return new HeadPosterior(new double[dimensions], root);
    }

    /** Draws θ, [d]. */
    public double[] sample(Seed seed) {
        double[] noise = IntStream.range(0, mean.length)
                .mapToDouble(i -> seed.at(i).normal())
                .toArray();
        return plus(mean, 1, times(root, noise));
    }

    /** Returns E|xᵀ(θ - θ')| over two draws, in the closed form 2 |Sᵀx| / √π. */
    public double disagreement(double[] difference) {
        double[] whitened = transposedTimes(root, difference);
        return 2 * Math.sqrt(dot(whitened, whitened) / Math.PI);
    }

    /**
     * Returns the posterior updated with the {@code added} comparisons, where {@code seen} are the earlier comparisons
     * and {@code ridge} is the prior's precision.
     */
    public HeadPosterior after(List<Comparison> seen, List<Comparison> added, double ridge) {
        double[][] next = root.clone();
        added.forEach(comparison -> shrink(next, comparison.difference()));
        List<Comparison> all = Stream.concat(seen.stream(), added.stream()).toList();
        double[] theta = mean;
        // Newton steps with the bound on the curvature never lower the likelihood (Böhning and Lindsay, 1988).
        for (int iteration = 0; iteration < ITERATIONS; iteration++) {
            theta = plus(theta, 1, times(next, transposedTimes(next, gradient(theta, all, ridge))));
        }
        return new HeadPosterior(theta, next);
    }

    /**
     * Applies Potter's rank-one update to the covariance's square root, in O(d²), replacing the rows of {@code root}.
     */
    private static void shrink(double[][] root, double[] difference) {
        double[] whitened = transposedTimes(root, difference);
        double gain = 1 / (1 / CURVATURE + dot(whitened, whitened));
        double factor = gain / (1 + Math.sqrt(gain / CURVATURE));
        Arrays.setAll(root, i -> plus(root[i], -factor * dot(root[i], whitened), whitened));
    }

    private static double[] gradient(double[] theta, List<Comparison> all, double ridge) {
        double[] gradient = plus(new double[theta.length], -ridge, theta);
        for (Comparison each : all) {
            double predicted = Logistic.sigmoid(each.margin() + dot(theta, each.difference()));
            gradient = plus(gradient, each.label() - predicted, each.difference());
        }
        return gradient;
    }

    static double dot(double[] first, double[] second) {
        double sum = 0;
        for (int i = 0; i < first.length; i++) {
            sum += first[i] * second[i];
        }
        return sum;
    }

    /** Returns first + scale × second. */
    public static double[] plus(double[] first, double scale, double[] second) {
        double[] sum = new double[first.length];
        Arrays.setAll(sum, i -> first[i] + scale * second[i]);
        return sum;
    }

    private static double[] times(double[][] matrix, double[] vector) {
        return Stream.of(matrix).mapToDouble(row -> dot(row, vector)).toArray();
    }

    private static double[] transposedTimes(double[][] matrix, double[] vector) {
        double[] sum = new double[vector.length];
        for (int i = 0; i < vector.length; i++) {
            sum = plus(sum, vector[i], matrix[i]);
        }
        return sum;
    }
}
