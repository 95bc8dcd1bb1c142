package org.waggle.executor.learn.advantage;

import java.util.Arrays;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.SequenceAdvantage;
import org.waggle.executor.learn.gradient.ReferenceLogRatios;

/**
 * Reward minus the mean of the other rewards of its group:
 *
 * <pre>A_i = r_i - Σ_{j≠i} r_j / (n - 1) = (n r_i - Σ_j r_j) / (n - 1)</pre>
 *
 * Paper: RLOO (Ahmadian et al., arXiv:2402.14740). A group of one has advantage 0. With a KL coefficient β, the penalty
 * β Σ_t (log π - log π_ref) over the trained tokens is first subtracted from each reward.
 */
@Doc("Reward minus the mean reward of the group's other completions (RLOO).")
public record LeaveOneOut(
        @Default("0") @Doc("Coefficient of the KL penalty in each completion's reward, >= 0.")
        double klCoefficient) implements SequenceAdvantage {
    public LeaveOneOut {
        Check.nonNegative("kl-coefficient", klCoefficient);
    }

    @Override
    public boolean usesReference() {
        return klCoefficient > 0;
    }

    @Override
    public float[][] estimate(ScoredGroup group) {
        return SequenceAdvantage.super.estimate(usesReference() ? penalized(group) : group);
    }

    private ScoredGroup penalized(ScoredGroup group) {
        double[] rewards = group.rewards().clone();
        for (int index = 0; index < rewards.length; index++) {
            Completion completion = group.group().completions().get(index);
            float[] logRatios = ReferenceLogRatios.of(completion);
            for (int token = 0; token < logRatios.length; token++) {
                rewards[index] -= completion.trace().trained()[token] ? klCoefficient * logRatios[token] : 0;
            }
        }
        return new ScoredGroup(group.group(), group.channels(), rewards);
    }

    @Override
    public int smallestGroup() {
        return 2;
    }

    @Override
    public double[] advantages(double[] rewards) {
        int n = rewards.length;
        double sum = Arrays.stream(rewards).sum();
        return Arrays.stream(rewards)
                .map(reward -> (n * reward - sum) / Math.max(1, n - 1))
                .toArray();
    }
}
