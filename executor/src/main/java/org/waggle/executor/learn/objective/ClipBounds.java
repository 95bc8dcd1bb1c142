package org.waggle.executor.learn.objective;

import org.waggle.common.failure.Check;
import org.waggle.executor.learn.objective.TokenObjective.TokenLoss;

/**
 * The bounds that PPO keeps an importance ratio ρ in: [1 - low, 1 + high] (arXiv:1707.06347; two bounds are DAPO's,
 * arXiv:2503.14476).
 *
 * @param low distance of the lower bound from 1, in (0, 1)
 * @param high distance of the upper bound from 1, above 0
 */
record ClipBounds(double low, double high) {
    ClipBounds {
        Check.that(
                low > 0 && low < 1,
                "clip-low",
                low,
                "must be in (0, 1): the ratio is kept above 1 - clip-low, and ratios are positive");
        checkHigh(high);
    }

    static void checkHigh(double high) {
        Check.that(
                high > 0 && Double.isFinite(high),
                "clip-high",
                high,
                "must be > 0: the ratio is kept below 1 + clip-high");
    }

    /** Returns -min(ρ A, clip(ρ) A) and its derivative with respect to log ρ, which is 0 where clipping is active. */
    TokenLoss loss(double ratio, double advantage) {
        return cappedLoss(ratio, Double.POSITIVE_INFINITY, advantage);
    }

    /** Returns -min(min(ρ, cap) A, clip(ρ) A) and its derivative with respect to log ρ. */
    TokenLoss cappedLoss(double ratio, double cap, double advantage) {
        if (advantage == 0) {
            // The ratio may overflow, and ∞ × 0 is NaN.
            return new TokenLoss(0, 0);
        }
        double free = Math.min(ratio, cap) * advantage;
        double clipped = Math.min(Math.max(ratio, 1 - low), 1 + high) * advantage;
        boolean moves = free <= clipped ? ratio <= cap : ratio >= 1 - low && ratio <= 1 + high;
        double product = Math.min(free, clipped);
        return new TokenLoss(-product, moves ? -product : 0);
    }

    /** Returns whether the ratio is clipped at the lower bound. */
    boolean holdsBelow(double ratio, double advantage) {
        return advantage < 0 && ratio < 1 - low;
    }

    /** Returns whether the ratio is clipped at the upper bound. */
    boolean holdsAbove(double ratio, double advantage) {
        return advantage > 0 && ratio > 1 + high;
    }

    /** Returns the metrics of a ratio, with the fractions of tokens at which it is clipped at either bound. */
    TokenMetrics metrics(KlPenalty penalty, TokenMetrics.TokenMetric ratio) {
        return TokenMetrics.ofRatio(penalty)
                .withShare(
                        "clip_ratio/low_mean",
                        (sequence, token) -> holdsBelow(ratio.of(sequence, token), sequence.advantage()[token]))
                .withShare(
                        "clip_ratio/high_mean",
                        (sequence, token) -> holdsAbove(ratio.of(sequence, token), sequence.advantage()[token]));
    }
}
