package org.waggle.executor.learn.objective;

import java.util.ArrayList;
import java.util.List;
import org.waggle.common.data.Auto;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.ItemLoss.Derivatives;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.TokenArrays;

/**
 * A policy loss plus the value loss of a critic, which is a value head on the same model. With a token's value v, its
 * value v_old at rollout time, and the return R:
 *
 * <pre>
 * loss = policy loss + value-coefficient × mean of ½ max((v - R)², (v_old + clip(v - v_old, ±value-clip) - R)²)
 * </pre>
 *
 * <p>Paper: PPO (arXiv:1707.06347, equation 9, without its entropy bonus). Value clipping follows the authors' code, as
 * other implementations do.
 */
@Doc("Adds a value head (critic) and its loss to a policy loss. Required by the gae advantage.")
public record ActorCritic(
        @Default("clipped-ratio") @Doc("Policy loss.") Objective policy,

        @Default("0.1") @Doc("Value loss coefficient, > 0.") double valueCoefficient,

        @Default("0.2")
        @Doc(
                "Clip range of the value prediction around its value at rollout time, > 0; in standard deviations if returns are normalized.")
        double valueClip,

        @Default("token-mean") @Doc("Value loss aggregation: token-mean, sequence-mean or fixed-length-mean.")
        Aggregation aggregation,

        @Default("true")
        @Doc("Whether the value head has a bias. With raw returns, a new bias starts at the first batch's mean reward.")
        boolean valueBias,

        @Auto(Choice.VALUE_LEARNING_RATE)
        @Doc("Peak learning rate of the value head, which follows the optimizer's schedule; 0 for the policy's rate.")
        double valueLearningRate)
        implements Objective {
    public ActorCritic {
        Check.positive("value-coefficient", valueCoefficient);
        Check.that(valueClip > 0, "value-clip", valueClip, "must be > 0");
        Check.nonNegative("value-learning-rate", valueLearningRate);
        Check.that(policy.values() == 0, "policy", "an objective with a value loss", "must be a policy-only objective");
    }

    @Override
    public int values() {
        return 1;
    }

    @Override
    public boolean trainsWriter() {
        return true;
    }

    @Override
    public boolean usesReference() {
        return policy.usesReference();
    }

    @Override
    public boolean comparesPairs() {
        return policy.comparesPairs();
    }

    @Override
    public boolean comparesTypical() {
        return policy.comparesTypical();
    }

    @Override
    public ItemLoss loss(TrainingItem item, List<TokenArrays> sequences, BatchTotals totals) {
        ItemLoss own = policy.loss(item, sequences, totals);
        WeightedSums sums = own.sums();
        double loss = own.loss();
        List<Derivatives> derivatives = new ArrayList<>();
        for (int i = 0; i < sequences.size(); i++) {
            TokenArrays sequence = sequences.get(i);
            float[] slopes = new float[sequence.length() + 1];
            if (sequence.trainedTokens() > 0) {
                double weight = item.weight() * valueCoefficient * aggregation.tokenWeight(sequence, totals);
                loss += weight * error(sequence, weight, slopes, sums);
            }
            Derivatives ofPolicy = own.derivatives().get(i);
            derivatives.add(new Derivatives(
                    ofPolicy.logp(), ofPolicy.entropy(), new float[][] {slopes}, ofPolicy.divergence()));
        }
        return new ItemLoss(loss, derivatives, sums);
    }

    /** Returns the value loss summed over the trained tokens, and writes its weighted derivatives to {@code slopes}. */
    private double error(TokenArrays sequence, double weight, float[] slopes, WeightedSums sums) {
        double sum = 0;
        for (int token = 0; token < sequence.length(); token++) {
            if (!sequence.trained()[token]) {
                continue;
            }
            double value = sequence.values()[0][token];
            double old = sequence.critic().old()[token];
            double distance = value - sequence.critic().returns()[token];
            double held = Math.max(-valueClip, Math.min(valueClip, value - old))
                    + old
                    - sequence.critic().returns()[token];
            boolean isHeld = held * held > distance * distance;
            double error = isHeld ? held : distance;
            sum += error * error / 2;
            slopes[token] = (float) (isHeld ? 0 : weight * distance);
            sums.add("critic/loss", error * error / 2, 1)
                    .add("critic/value", value, 1)
                    .add("critic/clip_ratio", isHeld ? 1 : 0, 1);
        }
        return sum;
    }
}
