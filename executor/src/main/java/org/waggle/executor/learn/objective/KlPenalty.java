package org.waggle.executor.learn.objective;

import org.waggle.common.failure.Check;
import org.waggle.common.spi.TokenArrays;
import org.waggle.executor.learn.objective.TokenObjective.TokenLoss;

/**
 * A penalty on the distance from the reference policy: coefficient × an estimate of the KL divergence. Unlike
 * {@link EntropyBonus}, it is a setting of each objective, because it is part of the published formulas and changes
 * ∂loss/∂logp.
 *
 * @param coefficient beta; 0 for no penalty
 * @param corrected whether k3 is multiplied by the importance ratio ρ. The slope is then ρ (logp - ref logp), which
 *     differs from that of k3 even where ρ = 1
 * @param estimator k3 if {@code corrected}
 */
record KlPenalty(double coefficient, boolean corrected, KlEstimator estimator) {
    private static final TokenLoss NOTHING = new TokenLoss(0, 0);

    KlPenalty {
        Check.that(
                coefficient >= 0 && Double.isFinite(coefficient),
                "kl-coefficient",
                coefficient,
                "must be >= 0; 0 needs no reference");
        Check.that(
                !corrected || estimator == KlEstimator.K3,
                "kl-bias-correction",
                corrected,
                "must be false with kl-estimator k2, whose gradient it would bias");
    }

    boolean isUsed() {
        return coefficient > 0;
    }

    TokenLoss of(TokenArrays sequence, int token) {
        if (!isUsed()) {
            return NOTHING;
        }
        double gap = gapToReference(sequence, token);
        double slope = corrected ? -ImportanceRatio.of(sequence, token) * gap : estimator.slope(gap);
        return new TokenLoss(coefficient * divergence(sequence, token), coefficient * slope);
    }

    /** Returns a token's estimate of the KL divergence. */
    double divergence(TokenArrays sequence, int token) {
        return estimator.value(gapToReference(sequence, token)) * (corrected ? ImportanceRatio.of(sequence, token) : 1);
    }

    private static double gapToReference(TokenArrays sequence, int token) {
        return (double) sequence.refLogp()[token] - sequence.logp()[token];
    }
}
