package org.waggle.executor.learn.advantage;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.Batch;
import org.waggle.common.spi.StepContext;

/**
 * Wraps an estimator and zeroes the advantage of tokens whose entropy is below a quantile of the batch, so that the
 * policy is trained only where it was uncertain.
 *
 * <p>These tokens drop out of the policy-gradient term, which is proportional to the advantage, but still count in its
 * denominator and in penalties. Entropies come from the sampling policy, so all updates of a step use the same tokens;
 * TRL computes them again for each update. The quantile adds two Spark jobs to a step. Clip fractions do not count
 * tokens with zero advantage. Paper: "Beyond the 80/20 Rule" (arXiv:2506.01939, section 5), which keeps a fraction of
 * 0.2.
 */
@Doc("Wraps an estimator and zeroes the advantage of all but the batch's highest-entropy tokens.")
public record TopEntropyTokens(
        @Default("0.2") @Doc("Fraction of tokens that keep their advantage, in (0, 1); the paper uses 0.2.")
        double share,

        @Default("group-mean") @Doc("Advantage estimator.") AdvantageEstimator advantage)
        implements EstimatorWrapper {
    public TopEntropyTokens {
        Check.that(share > 0 && share < 1, "share", share, "must be in (0, 1)");
    }

    @Override
    public AdvantageEstimator fittedTo(Batch batch, StepContext context) {
        return new Above(batch.entropyQuantile(1 - share), advantage.fittedTo(batch, context));
    }

    /** Keeps every token's advantage, because there is no threshold until the estimator is fitted to a batch. */
    @Override
    public float[][] estimate(ScoredGroup group) {
        return advantage.estimate(group);
    }

    private record Above(double threshold, AdvantageEstimator advantage) implements AdvantageEstimator {
        @Override
        public float[][] estimate(ScoredGroup group) {
            float[][] advantages = advantage.estimate(group);
            for (int index = 0; index < advantages.length; index++) {
                TokenTrace trace = group.group().completions().get(index).trace();
                for (int token = 0; token < advantages[index].length; token++) {
                    if (trace.entropy()[token] < threshold) {
                        advantages[index][token] = 0;
                    }
                }
            }
            return advantages;
        }
    }
}
