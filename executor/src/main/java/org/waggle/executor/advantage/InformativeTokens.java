package org.waggle.executor.advantage;

import java.util.List;
import java.util.SortedMap;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.Batch;
import org.waggle.common.spi.StepContext;

/**
 * Another estimator's advantages, of which only the tokens count that say most: those of highest |A| H, with the
 * advantage A and the entropy H of the policy that sampled, among all tokens that the step trains on. The share grows
 * evenly from step to step.
 *
 * <p>Paper: D³S (arXiv:2509.22115), the token level. What its shares are isn't published; ours are a guess. A loss that
 * is a mean over tokens is one over those that count. Equal values at the limit all count.
 */
@Doc("Wraps an estimator and keeps only the selected tokens with the highest |advantage| × entropy (D3S).")
public record InformativeTokens(
        @Default("0.2") @Doc("Fraction of the selected completions' tokens kept at the start of the phase, in (0, 1].")
        double firstShare,

        @Default("0.8") @Doc("Fraction kept at the end of the phase, in (0, 1].")
        double lastShare,

        @Default("group-mean") @Doc("Advantage estimator.") AdvantageEstimator advantage)
        implements AdvantageEstimator {
    /** Checks the shares. */
    public InformativeTokens {
        Check.that(firstShare > 0 && firstShare <= 1, "first-share", firstShare, "must be in (0, 1]");
        Check.that(lastShare > 0 && lastShare <= 1, "last-share", lastShare, "must be in (0, 1]");
    }

    @Override
    public boolean usesReference() {
        return advantage.usesReference();
    }

    @Override
    public int smallestGroup() {
        return advantage.smallestGroup();
    }

    @Override
    public SortedMap<String, Double> stateAfter(List<GroupSummary> batch, StepContext context) {
        return advantage.stateAfter(batch, context);
    }

    @Override
    public AdvantageEstimator fittedTo(Batch batch, StepContext context) {
        AdvantageEstimator fitted = advantage.fittedTo(batch, context);
        double share = context.between(firstShare, lastShare);
        return new Above(batch.trainedQuantile(1 - share, group -> values(fitted, group)), fitted);
    }

    /** Without a batch there is nothing to compare with, and every token counts. */
    @Override
    public float[][] estimate(ScoredGroup group) {
        return advantage.estimate(group);
    }

    /** |A| H of every token. */
    private static float[][] values(AdvantageEstimator advantage, ScoredGroup group) {
        float[][] values = advantage.estimate(group);
        for (int place = 0; place < values.length; place++) {
            float[] entropy = group.group().completions().get(place).trace().entropy();
            for (int token = 0; token < entropy.length; token++) {
                values[place][token] = Math.abs(values[place][token]) * entropy[token];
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
            for (int place = 0; place < values.length; place++) {
                counted[place] = new boolean[values[place].length];
                for (int token = 0; token < counted[place].length; token++) {
                    counted[place][token] = values[place][token] >= threshold;
                }
            }
            return counted;
        }
    }
}
