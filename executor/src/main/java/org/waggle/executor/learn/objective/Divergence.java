package org.waggle.executor.learn.objective;

import java.util.ArrayList;
import java.util.List;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.DivergenceObjective;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.ItemLoss.Derivatives;
import org.waggle.common.spi.TokenArrays;

/**
 * The distillation loss. With D the divergence of the policy's next-token distribution from the teacher's, over the
 * whole vocabulary:
 *
 * <pre>loss = mean of D over the trained tokens of the update</pre>
 *
 * <p>Paper: On-Policy Distillation of Language Models (arXiv:2306.13649, equations 1 and 4). As in TRL, tokens are
 * averaged over the batch rather than within each completion, and there is no factor of the squared temperature.
 */
@Doc("The distillation loss: the divergence between the policy's and the reference model's next-token distributions"
        + " over the whole vocabulary, averaged over tokens.")
public record Divergence(
        @Default("1")
        @Doc("Selects the divergence, in [0, 1]: 0 is the forward KL, 1 the reverse KL, and values between give the"
                + " generalized Jensen-Shannon divergence.")
        double beta)
        implements DivergenceObjective {
    public Divergence {
        Check.that(beta >= 0 && beta <= 1, "beta", beta, "must be in [0, 1]");
    }

    @Override
    public ItemLoss loss(TrainingItem item, List<TokenArrays> sequences, BatchTotals totals) {
        double weight = item.weight() / totals.tokens();
        double loss = 0;
        List<Derivatives> derivatives = new ArrayList<>();
        WeightedSums sums = new WeightedSums();
        for (TokenArrays sequence : sequences) {
            float[] slopes = new float[sequence.length()];
            for (int token = 0; token < slopes.length; token++) {
                if (sequence.trained()[token]) {
                    loss += weight * sequence.divergence()[token];
                    slopes[token] = (float) weight;
                }
            }
            derivatives.add(
                    new Derivatives(new float[slopes.length], new float[slopes.length], new float[0][], slopes));
            new TokenMetrics().report(sequence, sums);
        }
        return new ItemLoss(loss, derivatives, sums);
    }
}
