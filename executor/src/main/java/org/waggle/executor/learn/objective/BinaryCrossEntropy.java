package org.waggle.executor.learn.objective;

import java.util.ArrayList;
import java.util.List;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.Doc;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.ItemLoss.Derivatives;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.TokenArrays;

/**
 * The loss of a verifier trained on correctness labels. After each trained token, which ends a step or the completion,
 * the score v is the logit that the text is correct so far. The token's advantage holds the label y:
 *
 * <pre>loss = mean of -y log σ(v) - (1 - y) log σ(-v)</pre>
 *
 * <p>Papers: Training Verifiers (arXiv:2110.14168, section 4.2) for whole solutions; Let's Verify Step by Step
 * (arXiv:2305.20050, section 2.6) for steps.
 */
@Doc("Binary cross-entropy for a verifier, whose score is the logit that a completion or step is correct.")
public record BinaryCrossEntropy() implements Objective {
    @Override
    public int values() {
        return 1;
    }

    @Override
    public ItemLoss loss(TrainingItem item, List<TokenArrays> sequences, BatchTotals totals) {
        double weight = item.weight() / totals.tokens();
        double loss = 0;
        List<Derivatives> derivatives = new ArrayList<>();
        WeightedSums sums = new WeightedSums();
        for (TokenArrays sequence : sequences) {
            float[] slopes = new float[sequence.length() + 1];
            for (int token = 0; token < sequence.length(); token++) {
                if (sequence.trained()[token]) {
                    double label = sequence.advantage()[token];
                    double value = sequence.values()[0][token + 1];
                    loss += weight * Logistic.loss(value, label);
                    slopes[token + 1] = (float) (weight * (Logistic.sigmoid(value) - label));
                    sums.add("labels/accuracy", value > 0 == label > 0.5 ? 1 : 0, 1)
                            .add("labels/mean", label, 1);
                }
            }
            derivatives.add(new Derivatives(
                    new float[sequence.length()], new float[sequence.length()], new float[][] {slopes}));
        }
        return new ItemLoss(loss, derivatives, sums);
    }
}
