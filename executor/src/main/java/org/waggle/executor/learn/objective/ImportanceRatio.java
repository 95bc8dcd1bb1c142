package org.waggle.executor.learn.objective;

import org.waggle.common.spi.TokenArrays;

/** The importance ratio ρ = π / π_old. */
final class ImportanceRatio {
    private ImportanceRatio() {}

    /** Returns one token's ratio. */
    static double of(TokenArrays sequence, int token) {
        return Math.exp(log(sequence, token));
    }

    /** Returns the sum of log ρ over the trained tokens. */
    static double logOfSequence(TokenArrays sequence) {
        double sum = 0;
        for (int token = 0; token < sequence.length(); token++) {
            sum += sequence.trained()[token] ? log(sequence, token) : 0;
        }
        return sum;
    }

    private static double log(TokenArrays sequence, int token) {
        return (double) sequence.logp()[token] - sequence.oldLogp()[token];
    }
}
