package org.waggle.flow.sampler;

import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.waggle.common.data.Seed;

/** Choices among log-weights. */
final class Softmax {
    private Softmax() {}

    /** Returns weights in proportion to exp(logits), of which the largest is 1. */
    static double[] weights(double[] logits) {
        double max = logits[argmax(logits)];
        return DoubleStream.of(logits).map(logit -> Math.exp(logit - max)).toArray();
    }

    /** Draws an index with a probability in proportion to exp(scale × value). */
    static int draw(double[] values, double scale, Seed seed) {
        return seed.among(
                weights(DoubleStream.of(values).map(value -> scale * value).toArray()));
    }

    /** Returns the first index of the largest value. */
    static int argmax(double[] values) {
        return IntStream.range(0, values.length).reduce(0, (best, i) -> values[i] > values[best] ? i : best);
    }

    /** Returns log(mean(exp(scale × value))) / scale. */
    static double softMean(double[] values, double scale) {
        double max = values[argmax(values)];
        return max
                + Math.log(DoubleStream.of(values)
                                        .map(value -> Math.exp(scale * (value - max)))
                                        .sum()
                                / values.length)
                        / scale;
    }
}
