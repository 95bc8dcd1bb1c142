package org.waggle.research.objective;

import java.util.List;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.TokenArrays;
import org.waggle.executor.learn.objective.Aggregation;
import org.waggle.executor.learn.objective.EntropyTerm;
import org.waggle.executor.learn.objective.ObjectiveWrapper;

/**
 * Adds an entropy bonus for the tokens whose update would reduce entropy most: likely tokens with a positive advantage,
 * and unlikely ones with a negative advantage. Over a sequence's T trained tokens:
 *
 * <pre>
 * loss = loss of the objective - mean c_t H_t,    c_t = min(cap, scale · softmax_t(A_t (old logp_t - mean old logp)))
 * </pre>
 *
 * <p>Paper: the token-wise entropy-adaptive term of Light-IF (arXiv:2508.03178). Its code takes the softmax and means
 * per micro-batch, so they depend on how the batch is split; here they are per sequence. It also subtracts the mean
 * advantage, which is 0 over a group and is taken as 0 here: a per-sequence mean would cancel every token's advantage.
 * The mean token weight is scale / T, so it is large in short completions. The sampling policy's log-probabilities are
 * used, so all updates of a step have the same weights.
 */
@Doc("Adds an entropy bonus weighted towards tokens at risk of entropy collapse (Light-IF).")
public record AdaptiveEntropyBonus(
        @Default("clipped-ratio") @Doc("Loss to which the bonus applies.")
        Objective objective,

        @Default("10")
        @Doc("Sum of a sequence's token weights before capping, > 0. Use much smaller values for short completions.")
        double scale,

        @Default("5") @Doc("Maximum weight of a token, > 0.")
        double cap,

        @Default("sequence-mean") @Doc("Entropy aggregation: sequence-mean, token-mean or fixed-length-mean.")
        Aggregation aggregation)
        implements ObjectiveWrapper {
    public AdaptiveEntropyBonus {
        Check.positive("scale", scale);
        Check.positive("cap", cap);
    }

    @Override
    public ItemLoss loss(TrainingItem item, List<TokenArrays> sequences, BatchTotals totals) {
        return EntropyTerm.subtractedFrom(objective.loss(item, sequences, totals), sequences, sequence -> {
            double[] weights = weights(sequence);
            for (int token = 0; token < weights.length; token++) {
                weights[token] *= item.weight() * aggregation.tokenWeight(sequence, totals);
            }
            return weights;
        });
    }

    /** Returns c_t, [tokens]; 0 for masked tokens. */
    private double[] weights(TokenArrays sequence) {
        double[] weights = new double[sequence.length()];
        double mean = 0;
        for (int token = 0; token < weights.length; token++) {
            mean += sequence.trained()[token] ? sequence.oldLogp()[token] / (double) sequence.trainedTokens() : 0;
        }
        double largest = Double.NEGATIVE_INFINITY;
        for (int token = 0; token < weights.length; token++) {
            weights[token] = sequence.trained()[token]
                    ? sequence.advantage()[token] * (sequence.oldLogp()[token] - mean)
                    : Double.NEGATIVE_INFINITY;
            largest = Math.max(largest, weights[token]);
        }
        double sum = 0;
        for (int token = 0; token < weights.length; token++) {
            weights[token] = sequence.trained()[token] ? Math.exp(weights[token] - largest) : 0;
            sum += weights[token];
        }
        for (int token = 0; token < weights.length; token++) {
            weights[token] = sequence.trained()[token] ? Math.min(cap, scale * weights[token] / sum) : 0;
        }
        return weights;
    }
}
