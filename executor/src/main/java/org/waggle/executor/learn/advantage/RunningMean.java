package org.waggle.executor.learn.advantage;

import java.util.List;
import java.util.SortedMap;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Moments;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.Batch;
import org.waggle.common.spi.SequenceAdvantage;
import org.waggle.common.spi.StepContext;

/**
 * Normalizes rewards by the mean and standard deviation of all rewards in the phase so far, including the current step.
 * This is the REINFORCE baseline of "Preference Fine-Tuning of LLMs Should Leverage Suboptimal, On-Policy Data"
 * (arXiv:2404.14367).
 */
@Doc("Normalizes rewards by their running mean and standard deviation over the phase.")
public record RunningMean() implements SequenceAdvantage {
    /** Returns the reward moments of the phase so far, including this batch. */
    private static Moments seen(List<GroupSummary> batch, StepContext context) {
        return Moments.ofNumbers(name -> context.state().getOrDefault(name, 0.0))
                .and(Moments.ofRewards(batch));
    }

    @Override
    public AdvantageEstimator fittedTo(Batch batch, StepContext context) {
        Moments rewards = seen(batch.groups(), context);
        return new Standardized(rewards.mean(), rewards.deviation() == 0 ? 1 : rewards.deviation());
    }

    @Override
    public SortedMap<String, Double> stateAfter(List<GroupSummary> batch, StepContext context) {
        return seen(batch, context).numbers();
    }

    /** Returns the raw rewards, because there are no statistics until the estimator is fitted to a batch. */
    @Override
    public double[] advantages(double[] rewards) {
        return rewards.clone();
    }
}
