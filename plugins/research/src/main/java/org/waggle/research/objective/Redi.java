package org.waggle.research.objective;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.executor.learn.objective.PairObjective;
import org.waggle.executor.learn.objective.PairSide;

/**
 * Raises the chosen completion's likelihood and lowers the rejected one's, without a reference policy:
 *
 * <pre>loss = -chosen mean logp + alpha × rejected mean logp</pre>
 *
 * <p>Paper: REDI (arXiv:2505.24850), which uses alpha 0.8 after SFT on the chosen completions. The rejected term is
 * clamped at a floor to bound the loss. If training diverges, {@code logps/chosen} falls together with
 * {@code logps/rejected}; lower alpha or the learning rate.
 */
@Doc("The REDI loss: raises the chosen and lowers the rejected mean log-probability, without a reference" + " model.")
public record Redi(
        @Default("0.8")
        @Doc("Weight of the rejected completion, in [0, 1]: 0 is SFT on the chosen one, 1 weights both equally.")
        double alpha,

        @Default("-20") @Doc("Mean token log-probability below which the rejected completion gets no gradient, < 0.")
        double floor)
        implements PairObjective {
    public Redi {
        Check.that(alpha >= 0 && alpha <= 1, "alpha", alpha, "must be in [0, 1]");
        Check.that(floor < 0 && Double.isFinite(floor), "floor", floor, "must be < 0");
    }

    @Override
    public double reward(PairSide side) {
        return side.meanLogp();
    }

    @Override
    public PairLoss pairLoss(PairSide chosen, PairSide rejected) {
        double push = rejected.meanLogp() > floor ? alpha : 0;
        double loss = alpha * Math.max(rejected.meanLogp(), floor) - chosen.meanLogp();
        return new PairLoss(loss, -1.0 / chosen.tokens(), push / rejected.tokens());
    }
}
