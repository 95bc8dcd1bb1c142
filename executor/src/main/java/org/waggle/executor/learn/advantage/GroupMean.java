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
 * Reward minus the group mean, optionally divided by the group's standard deviation:
 *
 * <pre>A_i = (r_i - mean r) / (std r + epsilon)    or    A_i = r_i - mean r</pre>
 *
 * Papers: GRPO (arXiv:2402.03300, section 4.1.2) divides; Dr. GRPO (arXiv:2503.20783, section 3.2) doesn't. GRPO does
 * not specify which standard deviation: TRL and verl use the sample's (divisor n - 1), others the population's (divisor
 * n). A group of one has advantage 0.
 */
@Doc("Group-relative advantage: reward minus the group mean, optionally divided by the group's standard"
        + " deviation (GRPO).")
public record GroupMean(
        @Default("sample")
        @Doc("Standard deviation for reward scaling: sample (divisor n - 1, as in TRL), population (divisor n),"
                + " batch (sample, over the rewards of all groups) or none (Dr. GRPO).")
        Deviation divideByStd,

        @Default("1e-4") @Doc("Added to the standard deviation, > 0; TRL uses 1e-4. Ignored if divide-by-std is none.")
        double epsilon)
        implements SequenceAdvantage {
    /** The standard deviation that scales the advantages. */
    public enum Deviation {
        /** No scaling. */
        NONE,
        /** The group's sample standard deviation (divisor n - 1). */
        SAMPLE,
        /** The group's population standard deviation (divisor n). */
        POPULATION,
        /** As {@link #SAMPLE}, over the whole batch. */
        BATCH
    }

    public GroupMean {
        Check.that(
                epsilon > 0 && Double.isFinite(epsilon),
                "epsilon",
                epsilon,
                "must be > 0: equal rewards have a standard deviation of 0");
    }

    @Override
    public int smallestGroup() {
        return 2;
    }

    @Override
    public AdvantageEstimator fittedTo(Batch batch, StepContext context) {
        if (divideByStd != Deviation.BATCH) {
            return this;
        }
        return new Scaled(divisor(Moments.ofRewards(batch.groups())));
    }

    @Override
    public double[] advantages(double[] rewards) {
        Moments moments = Moments.of(rewards);
        return new Standardized(moments.mean(), divisor(moments)).advantages(rewards);
    }

    private double divisor(Moments moments) {
        return switch (divideByStd) {
            case NONE -> 1;
            case SAMPLE, BATCH -> moments.sampleDeviation() + epsilon;
            case POPULATION -> moments.deviation() + epsilon;
        };
    }

    private record Scaled(double divisor) implements SequenceAdvantage {
        @Override
        public double[] advantages(double[] rewards) {
            return new Standardized(Moments.of(rewards).mean(), divisor).advantages(rewards);
        }
    }
}
