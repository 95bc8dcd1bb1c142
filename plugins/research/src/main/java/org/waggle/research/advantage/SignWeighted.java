package org.waggle.research.advantage;

import java.util.Arrays;
import java.util.List;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.SequenceAdvantage;

/**
 * One weight for correct completions and another for incorrect ones, without a baseline:
 *
 * <pre>{@code A_i = right if r_i > threshold, else -wrong}</pre>
 *
 * <p>Paper: "The Surprising Effectiveness of Negative Reinforcement" (arXiv:2506.01347), which calls the weights (0.1,
 * 1) W-REINFORCE, (1, 0) positive sample reinforcement (PSR), and (0, 1) negative sample reinforcement (NSR). Unlike in
 * the paper, completions of weight 0 still count in the objective's average; otherwise the step would grow as the
 * weighted completions become rare. To drop incorrect completions, use the selector {@code above-threshold}.
 *
 * <p>If each completion is used in a single update, all weight pairs with the same sum have the same expected gradient,
 * because the expected gradient of log-probabilities is 0. Their differences show with several updates per step.
 */
@Doc("Fixed advantages: positive for correct completions, negative for incorrect ones (W-REINFORCE).")
public record SignWeighted(
        @Default("0.1") @Doc("Advantage of a correct completion, >= 0; the paper uses 0.1.")
        double right,

        @Default("1") @Doc("Magnitude of an incorrect completion's negative advantage, >= 0; the paper uses 1.")
        double wrong,

        @Default("0.5") @Doc("Reward above which a completion is correct.")
        double threshold,

        @Default("[]")
        @Doc("Reward channels whose lowest score is compared with the threshold, in place of the composed reward. If"
                + " neither key is given: those that check the ground truth, else the only one about the content.")
        List<String> verifiers)
        implements SequenceAdvantage {
    public SignWeighted {
        Check.nonNegative("right", right);
        Check.nonNegative("wrong", wrong);
        Check.that(right > 0 || wrong > 0, "wrong", wrong, "must be > 0 if right is 0: nothing would be learned");
        Check.that(Double.isFinite(threshold), "threshold", threshold, "must be finite");
        verifiers = List.copyOf(verifiers);
    }

    @Override
    public float[][] estimate(ScoredGroup group) {
        double[] verified = new double[group.rewards().length];
        Arrays.setAll(
                verified, i -> Scores.lowest(group.channels(), verifiers, i).orElse(group.rewards()[i]));
        return SequenceAdvantage.super.estimate(new ScoredGroup(group.group(), group.channels(), verified));
    }

    @Override
    public double[] advantages(double[] rewards) {
        return Arrays.stream(rewards)
                .map(reward -> reward > threshold ? right : -wrong)
                .toArray();
    }
}
