package org.waggle.executor.learn.advantage;

import java.util.Arrays;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.SequenceAdvantage;

/**
 * Reward minus a constant: plain REINFORCE, with no comparison between completions. "A Minimalist Approach to LLM
 * Reasoning" (arXiv:2504.11343) uses rewards of -1 and 1. Rewards of 0 and 1 with a baseline of 0.5 are equivalent up
 * to scale.
 */
@Doc("Reward minus a constant baseline (REINFORCE).")
public record ConstantBaseline(
        @Default("0.5") @Doc("Value subtracted from each reward; 0.5 weights rewards of 0 and 1 equally.")
        double baseline)
        implements SequenceAdvantage {
    public ConstantBaseline {
        Check.that(Double.isFinite(baseline), "baseline", baseline, "must be finite");
    }

    @Override
    public double[] advantages(double[] rewards) {
        return Arrays.stream(rewards).map(reward -> reward - baseline).toArray();
    }
}
