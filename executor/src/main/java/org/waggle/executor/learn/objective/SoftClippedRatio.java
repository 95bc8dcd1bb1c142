package org.waggle.executor.learn.objective;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.TokenArrays;

/**
 * A sigmoid of the importance ratio in place of hard bounds, with a temperature τ for each sign of the advantage:
 *
 * <pre>
 * loss = -(4 / τ) sigmoid(τ (ρ - 1)) A + kl-coefficient × KL
 * </pre>
 *
 * <p>The gradient equals the policy gradient at ρ = 1 and decays smoothly on both sides, faster for a larger τ. Paper:
 * Soft Adaptive Policy Optimization (arXiv:2511.20347), with the sequence mean. The acronym SAPO is avoided because it
 * also names an unrelated swarm method.
 */
@Doc("Replaces hard clipping with a sigmoid gate on the importance ratio (Soft Adaptive Policy Optimization).")
public record SoftClippedRatio(
        @Default("sequence-mean")
        @Doc("Loss aggregation: token-mean, sequence-mean (as in the paper) or fixed-length-mean.")
        Aggregation aggregation,

        @Default("1") @Doc("Gate temperature for positive advantages, > 0; the paper uses 1.")
        double positiveTemperature,

        @Default("1.05") @Doc("Gate temperature for negative advantages, > 0; the paper uses 1.05.")
        double negativeTemperature,

        double klCoefficient,
        boolean klBiasCorrection,
        KlEstimator klEstimator)
        implements TokenObjective, AdvantageWeighted, KlPenalized {
    public SoftClippedRatio {
        Check.positive("positive-temperature", positiveTemperature);
        Check.positive("negative-temperature", negativeTemperature);
        new KlPenalty(klCoefficient, klBiasCorrection, klEstimator);
    }

    @Override
    public TokenLoss tokenLoss(TokenArrays sequence, int token) {
        double advantage = sequence.advantage()[token];
        double ratio = ImportanceRatio.of(sequence, token);
        double temperature = advantage > 0 ? positiveTemperature : negativeTemperature;
        double gate = Logistic.sigmoid(temperature * (ratio - 1));
        return new TokenLoss(-4 / temperature * gate * advantage, -4 * gate * (1 - gate) * ratio * advantage)
                .plus(penalty().of(sequence, token));
    }

    @Override
    public TokenMetrics metrics() {
        return TokenMetrics.ofRatio(penalty());
    }
}
