package org.waggle.research.advantage;

import java.util.Arrays;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.SequenceAdvantage;

/**
 * A completion's SFT weight, computed from its reward alone:
 *
 * <pre>A_i = min(exp(r_i / temperature), largest)</pre>
 *
 * Paper: advantage-weighted regression (arXiv:1910.00177), in the baseline-free form of "Preference Fine-Tuning of LLMs
 * Should Leverage Suboptimal, On-Policy Data" (arXiv:2404.14367). That paper gives no temperature for rewards from 0 to
 * 1. At 0.5, a correct completion weighs 7 times as much as an incorrect one.
 */
@Doc("A positive weight that grows exponentially with the reward, for weighted SFT (AWR).")
public record ExponentialReward(
        @Default("0.5") @Doc("Reward temperature, > 0. Lower values favour high rewards more.")
        double temperature,

        @Default("20") @Doc("Maximum weight, > 0.") double largest)
        implements SequenceAdvantage {
    public ExponentialReward {
        Check.positive("temperature", temperature);
        Check.positive("largest", largest);
    }

    @Override
    public double[] advantages(double[] rewards) {
        return Arrays.stream(rewards)
                .map(reward -> Math.min(Math.exp(reward / temperature), largest))
                .toArray();
    }
}
