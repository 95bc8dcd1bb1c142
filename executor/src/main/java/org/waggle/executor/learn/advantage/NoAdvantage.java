package org.waggle.executor.learn.advantage;

import java.util.Arrays;
import org.waggle.common.data.Doc;
import org.waggle.common.spi.SequenceAdvantage;

/**
 * An advantage of 1 for every token, which amounts to SFT on the selected completions, as in RAFT (arXiv:2304.06767).
 */
@Doc("A constant advantage of 1, which amounts to SFT on the selected completions.")
public record NoAdvantage() implements SequenceAdvantage {
    @Override
    public double[] advantages(double[] rewards) {
        double[] ones = new double[rewards.length];
        Arrays.fill(ones, 1);
        return ones;
    }
}
