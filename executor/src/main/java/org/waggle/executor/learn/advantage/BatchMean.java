package org.waggle.executor.learn.advantage;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Moments;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.Batch;
import org.waggle.common.spi.SequenceAdvantage;
import org.waggle.common.spi.StepContext;

/**
 * Reward minus the batch mean, divided by the batch's standard deviation:
 *
 * <pre>A_i = (r_i - mean r) / (std r + epsilon)</pre>
 *
 * Paper: REINFORCE++ (arXiv:2501.03262, equation 8), without its KL penalty in the reward; use the objective's
 * {@code kl-coefficient} instead.
 */
@Doc("Normalizes rewards by the batch mean and standard deviation (REINFORCE++).")
public record BatchMean(
        @Default("1e-8") @Doc("Added to the standard deviation for numerical stability, > 0.")
        double epsilon) implements SequenceAdvantage {
    public BatchMean {
        Check.positive("epsilon", epsilon);
    }

    @Override
    public AdvantageEstimator fittedTo(Batch batch, StepContext context) {
        return standardized(Moments.ofRewards(batch.groups()));
    }

    /** Uses the group's own statistics when the estimator was not fitted to a batch. */
    @Override
    public double[] advantages(double[] rewards) {
        return standardized(Moments.of(rewards)).advantages(rewards);
    }

    private Standardized standardized(Moments rewards) {
        return new Standardized(rewards.mean(), rewards.deviation() + epsilon);
    }
}
