package org.waggle.research.selector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Pick;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.Selector;
import org.waggle.executor.Examples;
import org.waggle.executor.learn.selector.AboveThreshold;
import org.waggle.executor.learn.selector.All;
import org.waggle.executor.learn.selector.BestAndWorst;

class GroupSelectorsTest {
    /** Sample indices that a selector takes of one group. */
    private static List<Integer> selected(Selector selector, double... rewards) {
        return selector.select(List.of(Examples.summary(rewards)), Examples.CONTEXT).stream()
                .peek(pick -> assertThat(pick.samples()).hasSize(1))
                .map(pick -> pick.samples()[0])
                .toList();
    }

    /** e² / (1 + e² + e), over ten thousand seeds. */
    @Test
    void whoPrefersByRewardPicksTheBestMostOften() {
        long best = IntStream.range(0, 10_000)
                .filter(seed -> new Luce(0.5)
                                .select(List.of(Examples.summary(0, 1, 0.5)), Examples.CONTEXT.with(new Seed(seed)))
                                .get(0)
                                .samples()[0]
                        == 1)
                .count();
        assertThat(best / 1e4).isCloseTo(0.665, within(0.015));
        assertThat(selected(new Luce(1e-9), 0, 1, 0.5)).containsExactly(1);
        assertThat(selected(new Luce(1), -1000)).containsExactly(0);
        assertThatThrownBy(() -> new Luce(0)).hasMessage("Invalid temperature: 0.0 (must be > 0)");
    }

    @Test
    void aChannelWeighsWhatIsPicked() {
        List<Pick> picks = new ChannelWeight(Examples.CHANNEL, new AboveThreshold(0.5, false, List.of(), List.of()))
                .select(List.of(Examples.summary(0.5, 3, 0.75)), Examples.CONTEXT);
        assertThat(picks).extracting(Pick::weight).containsExactly(3.0, 0.75);
        // A pair by the mean of both.
        ChannelWeight pairs = new ChannelWeight(Examples.CHANNEL, new BestAndWorst(0.5));
        assertThat(pairs.picksPairs()).isTrue();
        assertThat(pairs.select(List.of(Examples.summary(1, 4)), Examples.CONTEXT))
                .extracting(Pick::weight)
                .containsExactly(2.5);
        assertThatThrownBy(() -> new ChannelWeight("difficulty", new All())
                        .select(List.of(Examples.summary(1)), Examples.CONTEXT))
                .hasMessage("Invalid channel: difficulty (must be one of the rewards [exact])");
    }

    @Test
    void rightAndWrongOnesAreKeptInEqualNumbers() {
        assertThat(selected(new MaxVariance(4), 0, 0, 1, 0, 1, 1, 0)).containsExactly(2, 4, 3, 6);
        // One right one is short of its half, and the third of three is wrong.
        assertThat(selected(new MaxVariance(4), 0, 0, 1, 0, 0)).containsExactly(2, 1, 3, 4);
        assertThat(selected(new MaxVariance(3), 1, 0, 1, 0)).containsExactly(2, 1, 3);
        assertThat(selected(new MaxVariance(8), 0, 1, 0)).containsExactly(1, 0, 2);
        assertThat(selected(new MaxVariance(2), 1, 1, 1)).isEmpty();
        assertThat(selected(new MaxVariance(2))).isEmpty();
        assertThatThrownBy(() -> new MaxVariance(1))
                .hasMessage("Invalid keep: 1 (must be >= 2: a single reward has no variance)");
    }

    @Test
    void noOtherCompletionsHaveRewardsThatVaryMore() {
        Seed seed = new Seed(7);
        for (int group = 0; group < 50; group++) {
            double[] rewards = new double[7];
            for (int place = 0; place < rewards.length; place++) {
                rewards[place] = Math.exp(2 * seed.at(group).at(place).normal());
            }
            int keep = 2 + group % 5;
            double largest = IntStream.range(0, 1 << rewards.length)
                    .filter(subset -> Integer.bitCount(subset) == keep)
                    .mapToDouble(subset -> variance(IntStream.range(0, rewards.length)
                            .filter(place -> (subset >> place & 1) == 1)
                            .mapToDouble(place -> rewards[place])
                            .toArray()))
                    .max()
                    .orElseThrow();
            double[] kept = selected(new MaxVariance(keep), rewards).stream()
                    .mapToDouble(place -> rewards[place])
                    .toArray();
            assertThat(kept).hasSize(keep);
            assertThat(variance(kept)).isCloseTo(largest, withinPercentage(1e-9));
        }
    }

    private static double variance(double[] values) {
        double mean = Arrays.stream(values).average().orElseThrow();
        return Arrays.stream(values)
                .map(value -> (value - mean) * (value - mean))
                .average()
                .orElseThrow();
    }
}
