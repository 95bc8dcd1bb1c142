package org.waggle.search.training;

import java.util.ArrayList;
import java.util.List;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.ItemLoss.Derivatives;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.TokenArrays;
import org.waggle.executor.learn.objective.Logistic;

/**
 * Trains a value model by TD(λ), as in VAS (arXiv:2405.06639). With V = σ(value) after each token, and the completion's
 * label y in [0, 1]:
 *
 * <pre>
 * G(T) = y,  G(t) = (1 − λ) V(t + 1) + λ G(t + 1)
 * loss = mean over sequences and their tokens of −G log V − (1 − G) log(1 − V), with G held constant
 * </pre>
 *
 * The paper minimizes the squared error, which has the same optimum.
 */
@Doc("Trains a value model: after every token, it predicts the completion's label, by TD(lambda).")
public record LambdaReturn(
        @Default("0.95") @Doc("Lambda, in [0, 1]; 1 uses the label at every token, which suits long completions.")
        double lambda)
        implements Objective {
    public LambdaReturn {
        Check.that(lambda >= 0 && lambda <= 1, "lambda", lambda, "must be in [0, 1]");
    }

    @Override
    public int values() {
        return 1;
    }

    @Override
    public ItemLoss loss(TrainingItem item, List<TokenArrays> sequences, BatchTotals totals) {
        double loss = 0;
        List<Derivatives> derivatives = new ArrayList<>();
        WeightedSums sums = new WeightedSums();
        for (TokenArrays sequence : sequences) {
            int length = sequence.length();
            double weight = item.weight() / totals.sequences() / length;
            double label = sequence.advantage()[length - 1];
            float[] slopes = new float[length + 1];
            double target = label;
            for (int t = length; t >= 1; t--) {
                double logit = sequence.values()[0][t];
                double value = Logistic.sigmoid(logit);
                loss += weight * Logistic.loss(logit, target);
                slopes[t] = (float) (weight * (value - target));
                sums.add("value/squared_error", (value - label) * (value - label), 1);
                target = (1 - lambda) * value + lambda * target;
            }
            derivatives.add(new Derivatives(new float[length], new float[length], new float[][] {slopes}));
        }
        return new ItemLoss(loss, derivatives, sums);
    }
}
