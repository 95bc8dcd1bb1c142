package org.waggle.executor.advantage;

import java.util.Arrays;
import org.waggle.common.spi.SequenceAdvantage;

/** Computes {@code (reward - mean) / divisor} with precomputed statistics. */
record Standardized(double mean, double divisor) implements SequenceAdvantage {
    @Override
    public double[] advantages(double[] rewards) {
        return Arrays.stream(rewards).map(reward -> (reward - mean) / divisor).toArray();
    }
}
