package org.waggle.executor.learn.objective;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.TokenArrays;

/**
 * {@link ClippedRatio} with a cap on the unclipped ratio, so that a token with a negative advantage and a huge ratio
 * can't dominate an update:
 *
 * <pre>
 * loss = -min(min(ρ, ratio-cap) A, clip(ρ, 1 - clip-low, 1 + clip-high) A) + kl-coefficient × KL
 * </pre>
 *
 * <p>Paper: INTELLECT-2 (arXiv:2505.07291, section 3.4). The reported clip fractions use the capped ratios.
 */
@Doc("The clipped surrogate loss with an additional cap on the unclipped importance ratio (INTELLECT-2).")
public record TwoSidedClip(
        @Default("token-mean") @Doc("Loss aggregation: token-mean, sequence-mean or fixed-length-mean.")
        Aggregation aggregation,

        @Default("0.2") @Doc("Lower clip range (epsilon), in (0, 1): the importance ratio is clipped at 1 - clip-low.")
        double clipLow,

        @Default("0.2") @Doc("Upper clip range, > 0: the importance ratio is clipped at 1 + clip-high.")
        double clipHigh,

        @Default("4") @Doc("Cap on the importance ratio (delta), > 1; INTELLECT-2 uses 4.")
        double ratioCap,

        double klCoefficient,
        boolean klBiasCorrection,
        KlEstimator klEstimator)
        implements TokenObjective, AdvantageWeighted, KlPenalized {
    public TwoSidedClip {
        new ClipBounds(clipLow, clipHigh);
        Check.that(
                ratioCap > 1 && Double.isFinite(ratioCap),
                "ratio-cap",
                ratioCap,
                "must be > 1, the importance ratio of an unchanged policy");
        new KlPenalty(klCoefficient, klBiasCorrection, klEstimator);
    }

    @Override
    public TokenLoss tokenLoss(TokenArrays sequence, int token) {
        return bounds().cappedLoss(ImportanceRatio.of(sequence, token), ratioCap, sequence.advantage()[token])
                .plus(penalty().of(sequence, token));
    }

    @Override
    public TokenMetrics metrics() {
        return bounds().metrics(penalty(), this::capped);
    }

    private double capped(TokenArrays sequence, int token) {
        return Math.min(ImportanceRatio.of(sequence, token), ratioCap);
    }

    private ClipBounds bounds() {
        return new ClipBounds(clipLow, clipHigh);
    }
}
