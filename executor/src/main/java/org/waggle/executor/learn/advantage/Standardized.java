package org.waggle.executor.learn.advantage;

import java.util.Arrays;
import org.waggle.common.spi.SequenceAdvantage;

/** Computes {@code (reward - mean) / divisor} with precomputed statistics. */
record Standardized(double mean, double divisor) implements SequenceAdvantage {
    @Override
    public double[] advantages(double[] rewards) {
        return Arrays.stream(rewards).map(this::advantage).toArray();
    }

    private double advantage(double reward) {
        // The difference of two finite numbers can overflow, but that of their halves cannot.
        return Double.isInfinite(reward - mean) ? (reward / 2 - mean / 2) / (divisor / 2) : (reward - mean) / divisor;
    }
}
