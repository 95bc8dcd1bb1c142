package org.waggle.executor.learn.objective;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/**
 * SFT on the chosen completion plus a penalty on the odds of the rejected one, without a reference policy. With p the
 * geometric mean of a completion's token probabilities:
 *
 * <pre>
 * loss = -likelihood-weight × chosen log p - odds-weight × log σ(chosen log odds - rejected log odds)
 * log odds = log p - log(1 - p)
 * </pre>
 *
 * <p>Paper: ORPO (arXiv:2403.07691, equations 6 and 7), with a likelihood weight of 1.
 */
@Doc("The ORPO loss: SFT on the chosen completion plus an odds-ratio penalty on the rejected one.")
public record Orpo(
        @Default("0.1") @Doc("Weight of the odds-ratio term (lambda), > 0; the paper uses 0.1.")
        double oddsWeight,

        @Default("1") @Doc("Weight of the SFT term, >= 0; the paper uses 1.")
        double likelihoodWeight)
        implements PairObjective {
    /** Cap on the mean log-probability, because probability 1 has infinite odds. */
    private static final double ALMOST_CERTAIN = -1e-7;

    public Orpo {
        Check.positive("odds-weight", oddsWeight);
        Check.nonNegative("likelihood-weight", likelihoodWeight);
    }

    @Override
    public double reward(PairSide side) {
        return oddsWeight * side.meanLogp();
    }

    @Override
    public PairLoss pairLoss(PairSide chosen, PairSide rejected) {
        double margin = logOdds(chosen) - logOdds(rejected);
        double slope = -oddsWeight * Logistic.sigmoid(-margin);
        return new PairLoss(
                oddsWeight * Logistic.loss(margin) - likelihoodWeight * chosen.meanLogp(),
                (slope * oddsSlope(chosen) - likelihoodWeight) / chosen.tokens(),
                -slope * oddsSlope(rejected) / rejected.tokens());
    }

    private static double logOdds(PairSide side) {
        double logp = bounded(side);
        return logp - Math.log(-Math.expm1(logp));
    }

    /** ∂ log odds/∂ mean logp = 1 / (1 - p). */
    private static double oddsSlope(PairSide side) {
        return -1 / Math.expm1(bounded(side));
    }

    private static double bounded(PairSide side) {
        return Math.min(side.meanLogp(), ALMOST_CERTAIN);
    }
}
