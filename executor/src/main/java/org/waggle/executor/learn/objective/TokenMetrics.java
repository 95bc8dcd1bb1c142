package org.waggle.executor.learn.objective;

import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.spi.TokenArrays;

/** Per-token metrics, reported as means over the trained tokens. */
final class TokenMetrics {
    private final SortedMap<String, TokenMetric> metrics = new TreeMap<>();

    /** Computes a metric for one token. */
    @FunctionalInterface
    interface TokenMetric {
        double of(TokenArrays sequence, int token);
    }

    /** A predicate on one token. */
    @FunctionalInterface
    interface TokenTest {
        boolean holds(TokenArrays sequence, int token);
    }

    /** Creates a set of metrics that holds only the entropy, which is always reported. */
    TokenMetrics() {
        with("entropy", (sequence, token) -> sequence.entropy()[token]);
    }

    /** Returns the metrics of importance-ratio objectives: entropy, mean ratio, and the KL divergence if used. */
    static TokenMetrics ofRatio(KlPenalty penalty) {
        TokenMetrics metrics = new TokenMetrics().with("ratio/mean", ImportanceRatio::of);
        return penalty.isUsed() ? metrics.with("kl", penalty::divergence) : metrics;
    }

    TokenMetrics with(String name, TokenMetric metric) {
        metrics.put(name, metric);
        return this;
    }

    /** Adds a metric for the fraction of tokens that pass the test. */
    TokenMetrics withShare(String name, TokenTest test) {
        return with(name, (sequence, token) -> test.holds(sequence, token) ? 1 : 0);
    }

    /** Adds a sequence's metrics, weighted by its number of trained tokens. */
    void report(TokenArrays sequence, WeightedSums sums) {
        metrics.forEach((name, metric) -> sums.add(name, sum(metric, sequence), sequence.trainedTokens()));
    }

    private static double sum(TokenMetric metric, TokenArrays sequence) {
        double sum = 0;
        for (int token = 0; token < sequence.length(); token++) {
            sum += sequence.trained()[token] ? metric.of(sequence, token) : 0;
        }
        return sum;
    }
}
