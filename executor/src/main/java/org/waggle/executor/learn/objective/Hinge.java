package org.waggle.executor.learn.objective;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/**
 * The hinge loss on the margin between a pair's policy-to-reference log-ratios:
 *
 * <pre>loss = max(0, 1 - beta × (chosen (logp - ref logp) - rejected (logp - ref logp)))</pre>
 *
 * <p>Paper: the hinge-norm of RSO (arXiv:2309.06657, equation 10), which uses a beta of 0.05.
 */
@Doc("A hinge loss on the margin between the chosen and rejected policy-to-reference log-ratios (RSO's"
        + " hinge-norm).")
public record Hinge(
        @Default("0.1") @Doc("Inverse of the margin at which the loss reaches 0, > 0.")
        double beta) implements PairObjective {
    public Hinge {
        Check.positive("beta", beta);
    }

    @Override
    public boolean usesReference() {
        return true;
    }

    @Override
    public double reward(PairSide side) {
        return beta * side.gain();
    }

    @Override
    public PairLoss pairLoss(PairSide chosen, PairSide rejected) {
        double missing = 1 - (reward(chosen) - reward(rejected));
        return missing > 0 ? new PairLoss(missing, -beta, beta) : new PairLoss(0, 0, 0);
    }
}
