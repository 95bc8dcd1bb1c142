package org.waggle.executor.learn.objective;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.spi.TokenArrays;

/**
 * The loss of PPO and GRPO, with the importance ratio ρ = exp(logp - old logp) of each token:
 *
 * <pre>
 * loss = -min(ρ A, clip(ρ, 1 - clip-low, 1 + clip-high) A) + kl-coefficient × KL
 * </pre>
 *
 * <p>Papers: PPO (arXiv:1707.06347, equation 7); GRPO (arXiv:2402.03300, equations 3 and 4, the sequence mean and k3);
 * two clip bounds and the token mean are DAPO's (arXiv:2503.14476), the fixed length is Dr. GRPO's (arXiv:2503.20783).
 * Reports the fractions of tokens clipped at the lower bound ({@code A < 0}) and the upper bound ({@code A > 0}), and
 * the means of ρ, entropy and KL, which is a {@link KlEstimator}'s estimate.
 */
@Doc("The clipped surrogate loss of PPO and GRPO, with an optional KL penalty.")
public record ClippedRatio(
        @Default("token-mean")
        @Doc("Loss aggregation: token-mean (DAPO), sequence-mean (GRPO) or fixed-length-mean (Dr. GRPO).")
        Aggregation aggregation,

        @Default("0.2") @Doc("Lower clip range (epsilon), in (0, 1): the importance ratio is clipped at 1 - clip-low.")
        double clipLow,

        @Default("0.2") @Doc("Upper clip range, > 0: the importance ratio is clipped at 1 + clip-high.")
        double clipHigh,

        double klCoefficient,
        boolean klBiasCorrection,
        KlEstimator klEstimator)
        implements TokenObjective, AdvantageWeighted, KlPenalized {
    public ClippedRatio {
        new ClipBounds(clipLow, clipHigh);
        new KlPenalty(klCoefficient, klBiasCorrection, klEstimator);
    }

    @Override
    public TokenLoss tokenLoss(TokenArrays sequence, int token) {
        return bounds().loss(ImportanceRatio.of(sequence, token), sequence.advantage()[token])
                .plus(penalty().of(sequence, token));
    }

    @Override
    public TokenMetrics metrics() {
        return bounds().metrics(penalty(), ImportanceRatio::of);
    }

    private ClipBounds bounds() {
        return new ClipBounds(clipLow, clipHigh);
    }
}
