package org.waggle.executor.learn.objective;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/**
 * The logistic loss on the margin between a pair's policy-to-reference log-ratios. With the probability p that the
 * pair's label is correct:
 *
 * <pre>
 * h    = beta × (chosen (logp - ref logp) - rejected (logp - ref logp))
 * loss = -p log σ(h) - (1 - p) log σ(-h) - nll-coefficient × chosen mean logp
 * </pre>
 *
 * <p>Paper: DPO (arXiv:2305.18290, equation 7); its conservative form for labels below 1 is from the authors' note on
 * label noise. The last term is from UPO (arXiv:2409.11212), which prints it with the opposite sign.
 */
@Doc("The DPO loss: a logistic loss on the margin between the chosen and rejected policy-to-reference" + " log-ratios.")
public record Dpo(
        @Default("0.1")
        @Doc("DPO beta, > 0. Higher values keep the policy closer to the reference model; the paper uses 0.1.")
        double beta,

        @Default("false")
        @Doc("Whether to average log-ratios over tokens instead of summing them, which reduces length bias.")
        boolean lengthNormalized,

        @Default("0")
        @Doc("Weight of the chosen completion's mean negative log-likelihood, >= 0. Keeps its likelihood from falling.")
        double nllCoefficient)
        implements PairObjective {
    public Dpo {
        Check.positive("beta", beta);
        Check.nonNegative("nll-coefficient", nllCoefficient);
    }

    /** Creates the loss without the negative log-likelihood term. */
    public Dpo(double beta, boolean lengthNormalized) {
        this(beta, lengthNormalized, 0);
    }

    /** Creates the standard DPO loss, without length normalization. */
    public Dpo(double beta) {
        this(beta, false);
    }

    @Override
    public boolean usesReference() {
        return true;
    }

    @Override
    public double reward(PairSide side) {
        return beta * (lengthNormalized ? side.meanGain() : side.gain());
    }

    @Override
    public PairLoss pairLoss(PairSide chosen, PairSide rejected) {
        return pairLoss(chosen, rejected, 1);
    }

    /** The label does not weight the likelihood term, as in UPO. */
    @Override
    public PairLoss pairLoss(PairSide chosen, PairSide rejected, double label) {
        double margin = reward(chosen) - reward(rejected);
        double slope = beta * Logistic.slope(margin, label);
        return new PairLoss(
                Logistic.loss(margin, label) - nllCoefficient * chosen.meanLogp(),
                slope / (lengthNormalized ? chosen.tokens() : 1) - nllCoefficient / chosen.tokens(),
                -slope / (lengthNormalized ? rejected.tokens() : 1));
    }
}
