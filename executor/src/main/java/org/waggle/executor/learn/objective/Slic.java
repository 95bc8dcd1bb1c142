package org.waggle.executor.learn.objective;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/**
 * The hinge loss of the margin between the log-probabilities of a pair, without a reference policy:
 *
 * <pre>loss = max(0, 1 - beta × (logp of the preferred - logp of the other))</pre>
 *
 * <p>Paper: SLiC-HF (arXiv:2305.10425) in the form that RSO compares with (arXiv:2309.06657, equation 9).
 */
@Doc("The SLiC loss: a hinge loss on the margin between chosen and rejected log-probabilities, without a"
        + " reference model.")
public record Slic(
        @Default("0.1") @Doc("Inverse of the margin at which the loss reaches 0, > 0.")
        double beta) implements PairObjective {
    public Slic {
        Check.positive("beta", beta);
    }

    @Override
    public double reward(PairSide side) {
        return beta * side.logp();
    }

    @Override
    public PairLoss pairLoss(PairSide chosen, PairSide rejected) {
        double missing = 1 - (reward(chosen) - reward(rejected));
        return missing > 0 ? new PairLoss(missing, -beta, beta) : new PairLoss(0, 0, 0);
    }
}
