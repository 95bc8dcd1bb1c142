package org.waggle.executor.learn.objective;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/**
 * The logistic loss of the margin between the mean log-probabilities of a pair, less a target, without a reference
 * policy:
 *
 * <pre>loss = -log σ(beta × (mean logp of the preferred - mean logp of the other) - margin)</pre>
 *
 * <p>Paper: SimPO (arXiv:2405.14734, equation 6).
 */
@Doc("The SimPO loss: a logistic loss on the margin of mean log-probabilities, without a reference model.")
public record Simpo(
        @Default("2") @Doc("Scale of the mean log-probabilities, > 0; the paper uses 2 to 2.5.")
        double beta,

        @Default("0.5") @Doc("Target reward margin (gamma), >= 0; the paper uses 0.5 to 1.6.")
        double margin)
        implements PairObjective {
    public Simpo {
        Check.positive("beta", beta);
        Check.nonNegative("margin", margin);
    }

    @Override
    public double reward(PairSide side) {
        return beta * side.meanLogp();
    }

    @Override
    public PairLoss pairLoss(PairSide chosen, PairSide rejected) {
        double lead = reward(chosen) - reward(rejected) - margin;
        double slope = -beta * Logistic.sigmoid(-lead);
        return new PairLoss(Logistic.loss(lead), slope / chosen.tokens(), -slope / rejected.tokens());
    }
}
