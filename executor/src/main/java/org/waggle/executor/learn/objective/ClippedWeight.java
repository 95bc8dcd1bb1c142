package org.waggle.executor.learn.objective;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.TokenArrays;

/**
 * The log-likelihood weighted by the advantage and a capped importance ratio. The ratio is detached, so clipped tokens
 * keep their gradient:
 *
 * <pre>
 * loss = -min(ρ, ratio-cap) A logp + kl-coefficient × KL,    first term's derivative: -min(ρ, ratio-cap) A
 * </pre>
 *
 * <p>Paper: CISPO in MiniMax-M1 (arXiv:2506.13585, section 3.1), which also uses only an upper bound, and the token
 * mean. Reports the fraction of tokens that have {@code A > 0} and a capped ratio.
 */
@Doc("The policy gradient loss weighted by a capped importance ratio (CISPO).")
public record ClippedWeight(
        @Default("token-mean") @Doc("Loss aggregation: token-mean (CISPO), sequence-mean or fixed-length-mean.")
        Aggregation aggregation,

        @Default("5") @Doc("Cap on a token's importance weight, > 0.")
        double ratioCap,

        double klCoefficient,
        boolean klBiasCorrection,
        KlEstimator klEstimator)
        implements TokenObjective, AdvantageWeighted, KlPenalized {
    public ClippedWeight {
        Check.positive("ratio-cap", ratioCap);
        new KlPenalty(klCoefficient, klBiasCorrection, klEstimator);
    }

    @Override
    public TokenLoss tokenLoss(TokenArrays sequence, int token) {
        double weight = Math.min(ImportanceRatio.of(sequence, token), ratioCap) * sequence.advantage()[token];
        return new TokenLoss(-weight * sequence.logp()[token], -weight)
                .plus(penalty().of(sequence, token));
    }

    @Override
    public TokenMetrics metrics() {
        return TokenMetrics.ofRatio(penalty())
                .withShare(
                        "clip_ratio/high_mean",
                        (sequence, token) ->
                                sequence.advantage()[token] > 0 && ImportanceRatio.of(sequence, token) > ratioCap);
    }
}
