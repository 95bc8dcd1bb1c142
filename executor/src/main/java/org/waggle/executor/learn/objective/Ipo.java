package org.waggle.executor.learn.objective;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/**
 * Regresses the margin between a pair's policy-to-reference log-ratios on a target, so that a deterministic preference
 * can't push the policy arbitrarily far:
 *
 * <pre>loss = (chosen mean log-ratio - rejected mean log-ratio - 1 / (2 beta))²</pre>
 *
 * <p>Paper: IPO (arXiv:2310.12036, equation 17). Log-ratios are averaged over tokens, as in TRL: with sums, longer
 * pairs would reach the target through length alone.
 */
@Doc("The IPO loss: squared error between the margin of length-normalized log-ratios and 1 / (2 beta).")
public record Ipo(
        @Default("0.1") @Doc("Regularization strength, > 0. The target margin is 1 / (2 beta).")
        double beta) implements PairObjective {
    public Ipo {
        Check.positive("beta", beta);
    }

    @Override
    public boolean usesReference() {
        return true;
    }

    @Override
    public double reward(PairSide side) {
        return side.meanGain();
    }

    @Override
    public PairLoss pairLoss(PairSide chosen, PairSide rejected) {
        double distance = reward(chosen) - reward(rejected) - 1 / (2 * beta);
        return new PairLoss(distance * distance, 2 * distance / chosen.tokens(), -2 * distance / rejected.tokens());
    }
}
