package org.waggle.common.data;

import java.util.Comparator;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** Softmax, sampling and ranking over arrays of logits. */
public final class Softmax {
    private Softmax() {}

    /** Returns unnormalized softmax weights, exp(logit − largest logit). */
    public static double[] weights(double[] logits) {
        double max = logits[argmax(logits)];
        return DoubleStream.of(logits).map(logit -> Math.exp(logit - max)).toArray();
    }

    /** Draws an index with a probability in proportion to exp(scale × value). */
    public static int draw(double[] values, double scale, Seed seed) {
        return seed.among(
                weights(DoubleStream.of(values).map(value -> scale * value).toArray()));
    }

    /** Returns the first index of the largest value. */
    public static int argmax(double[] values) {
        return IntStream.range(0, values.length).reduce(0, (best, i) -> values[i] > values[best] ? i : best);
    }

    /** Returns log(sum(exp(logits))). */
    public static double logSum(double[] logits) {
        return logits[argmax(logits)]
                + Math.log(DoubleStream.of(weights(logits)).sum());
    }

    /** Returns log(mean(exp(scale × value))) / scale. */
    public static double softMean(double[] values, double scale) {
        return (logSum(DoubleStream.of(values).map(value -> scale * value).toArray()) - Math.log(values.length))
                / scale;
    }

    /** Returns the indices of the {@code count} largest values, largest first. Ties go to the lower index. */
    public static int[] best(double[] values, int count) {
        return IntStream.range(0, values.length)
                .boxed()
                .sorted(Comparator.comparingDouble(i -> -values[i]))
                .limit(count)
                .mapToInt(Integer::intValue)
                .toArray();
    }
}
