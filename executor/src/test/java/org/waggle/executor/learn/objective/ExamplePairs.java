package org.waggle.executor.learn.objective;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Objects;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.TokenArrays;
import org.waggle.executor.Examples;

/** A worked example for the tests of pairwise objectives. */
public final class ExamplePairs {
    public static final BatchTotals TWO_ITEMS = new BatchTotals(2, 4, 8, 10);

    private ExamplePairs() {}

    public static TrainingItem item(double weight, double label) {
        return new TrainingItem(new GroupId(1, 0, 3), new int[] {0, 1}, List.of(), weight, label);
    }

    /** Two tokens that count, with a third between that doesn't. */
    public static TokenArrays side(double logp, double refLogp) {
        return Examples.tokenArrays(
                new float[] {(float) logp, -7, 0},
                new float[3],
                new float[] {0, -9, (float) refLogp},
                new float[3],
                new float[3],
                new boolean[] {true, false, true});
    }

    /** Sums of log-probabilities -2 and -6 against -3 and -5 under the reference: gains 1 and -1. */
    public static ItemLoss loss(PairObjective objective, double label) {
        return objective.loss(item(1, label), List.of(side(-2, -3), side(-6, -5)), TWO_ITEMS);
    }

    public static void assertPair(ItemLoss loss, double value, double chosen, double rejected) {
        assertThat(loss.loss()).isCloseTo(value / 2, within(1e-6));
        assertThat(loss.derivatives().get(0).logp())
                .containsExactly(new float[] {(float) chosen / 2, 0, (float) chosen / 2}, within(1e-6f));
        assertThat(loss.derivatives().get(1).logp())
                .containsExactly(new float[] {(float) rejected / 2, 0, (float) rejected / 2}, within(1e-6f));
    }

    public static double mean(ItemLoss loss, String name) {
        return Objects.requireNonNull(loss.sums().means().get(name), name);
    }
}
