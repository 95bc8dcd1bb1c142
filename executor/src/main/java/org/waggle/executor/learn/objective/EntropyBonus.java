package org.waggle.executor.learn.objective;

import java.util.Arrays;
import java.util.List;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.TokenArrays;

/**
 * Another objective minus the policy's mean entropy, so that it keeps exploring:
 *
 * <pre>loss = loss of the objective - coefficient × mean entropy</pre>
 *
 * Paper: A3C (arXiv:1602.01783, section 4); PPO (arXiv:1707.06347, equation 9).
 */
@Doc("Adds an entropy bonus to another loss.")
public record EntropyBonus(
        @Default("clipped-ratio") @Doc("Loss to which the bonus applies.")
        Objective objective,

        @Default("0.001") @Doc("Entropy coefficient, > 0. Entropy is measured in nats.")
        double coefficient,

        @Default("token-mean") @Doc("Entropy aggregation: token-mean, sequence-mean or fixed-length-mean.")
        Aggregation aggregation)
        implements ObjectiveWrapper {
    public EntropyBonus {
        Check.that(
                coefficient > 0 && Double.isFinite(coefficient),
                "coefficient",
                coefficient,
                "must be > 0; omit the bonus to disable it");
    }

    @Override
    public ItemLoss loss(TrainingItem item, List<TokenArrays> sequences, BatchTotals totals) {
        return EntropyTerm.subtractedFrom(objective.loss(item, sequences, totals), sequences, sequence -> {
            double[] weights = new double[sequence.length()];
            Arrays.fill(weights, item.weight() * coefficient * aggregation.tokenWeight(sequence, totals));
            return weights;
        });
    }
}
