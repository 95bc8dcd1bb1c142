package org.waggle.research.advantage;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.Batch;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.learn.advantage.EstimatorWrapper;

/**
 * Wraps an estimator and trains only on the step's selected tokens with the highest |A| H, where A is the advantage and
 * H the sampling policy's entropy. The fraction kept changes linearly over the phase.
 *
 * <p>Paper: D³S (arXiv:2509.22115), token-level selection. Its fractions are not published, so the defaults are a
 * guess. A token-mean loss averages over the kept tokens only. All ties at the threshold are kept.
 */
@Doc("Wraps an estimator and keeps only the selected tokens with the highest |advantage| × entropy (D3S).")
public record InformativeTokens(
        @Default("0.2") @Doc("Fraction of the selected completions' tokens kept at the start of the phase, in (0, 1].")
        double firstShare,

        @Default("0.8") @Doc("Fraction kept at the end of the phase, in (0, 1].")
        double lastShare,

        @Default("group-mean") @Doc("Advantage estimator.") AdvantageEstimator advantage)
        implements EstimatorWrapper {
    public InformativeTokens {
        Check.that(firstShare > 0 && firstShare <= 1, "first-share", firstShare, "must be in (0, 1]");
        Check.that(lastShare > 0 && lastShare <= 1, "last-share", lastShare, "must be in (0, 1]");
    }

    @Override
    public AdvantageEstimator fittedTo(Batch batch, StepContext context) {
        AdvantageEstimator fitted = advantage.fittedTo(batch, context);
        double share = context.between(firstShare, lastShare);
        return new Above(batch.trainedQuantile(1 - share, group -> values(fitted, group)), fitted);
    }

    /** Keeps every token, because there is no threshold until the estimator is fitted to a batch. */
    @Override
    public float[][] estimate(ScoredGroup group) {
        return advantage.estimate(group);
    }

    /** Returns |advantage| × entropy for every token. */
    private static float[][] values(AdvantageEstimator advantage, ScoredGroup group) {
        float[][] values = advantage.estimate(group);
        for (int index = 0; index < values.length; index++) {
            float[] entropy = group.group().completions().get(index).trace().entropy();
            for (int token = 0; token < entropy.length; token++) {
                values[index][token] = Math.abs(values[index][token]) * entropy[token];
            }
        }
        return values;
    }

    private record Above(double threshold, AdvantageEstimator advantage) implements AdvantageEstimator {
        @Override
        public float[][] estimate(ScoredGroup group) {
            return advantage.estimate(group);
        }

        @Override
        public boolean choosesTokens() {
            return true;
        }

        @Override
        public boolean[][] counted(ScoredGroup group) {
            float[][] values = values(advantage, group);
            boolean[][] counted = new boolean[values.length][];
            for (int index = 0; index < values.length; index++) {
                counted[index] = new boolean[values[index].length];
                for (int token = 0; token < counted[index].length; token++) {
                    counted[index][token] = values[index][token] >= threshold;
                }
            }
            return counted;
        }
    }
}
