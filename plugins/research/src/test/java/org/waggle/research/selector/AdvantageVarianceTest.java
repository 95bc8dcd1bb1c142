package org.waggle.research.selector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Pick;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.Examples;

class AdvantageVarianceTest {
    private static double variance(List<Double> values) {
        double mean = values.stream().mapToDouble(value -> value).average().orElse(0);
        return values.stream()
                .mapToDouble(value -> (value - mean) * (value - mean))
                .average()
                .orElse(0);
    }

    /** The largest variance of any subset of a size. */
    private static double best(double[] values, int size) {
        double best = 0;
        for (int bits = 0; bits < 1 << values.length; bits++) {
            if (Integer.bitCount(bits) == size) {
                int chosen = bits;
                best = Math.max(
                        best,
                        variance(IntStream.range(0, values.length)
                                .filter(i -> (chosen >> i & 1) == 1)
                                .mapToObj(i -> values[i])
                                .toList()));
            }
        }
        return best;
    }

    @Test
    void noOtherSubsetVariesMore() {
        for (int trial = 0; trial < 60; trial++) {
            Seed seed = new Seed(7).at(trial);
            double[] falling = IntStream.rangeClosed(0, (int) seed.below(9))
                    .mapToObj(i -> 3 * seed.at(i).uniform())
                    .sorted(Comparator.reverseOrder())
                    .mapToDouble(value -> value)
                    .toArray();
            int size = 1 + (int) seed.at("size").below(falling.length);
            int highest = AdvantageVariance.highest(falling, size);
            List<Double> chosen = new ArrayList<>();
            IntStream.range(0, highest).forEach(i -> chosen.add(falling[i]));
            IntStream.range(falling.length - size + highest, falling.length).forEach(i -> chosen.add(falling[i]));
            assertThat(chosen).hasSize(size);
            assertThat(variance(chosen)).isCloseTo(best(falling, size), within(1e-9));
        }
    }

    private static GroupSummary group(int ordinal, double... rewards) {
        return Examples.groupSummary(
                new GroupId(1, 0, ordinal),
                "p" + ordinal,
                Examples.summary(rewards).samples());
    }

    private static List<Pick> picks(int step, GroupSummary... batch) {
        return new AdvantageVariance(0.25, 0.75)
                .select(List.of(batch), new StepContext(step, 2, new Seed(3))).stream()
                        .sorted(Comparator.comparing(Pick::group).thenComparingInt(pick -> pick.samples()[0]))
                        .toList();
    }

    @Test
    void theShareGrowsAndLoneSuccessesAndFailuresComeFirst() {
        // Advantages 1.5 and three times -0.5; 0.5 three times and -1.5; none.
        GroupSummary[] batch = {group(0, 0, 1, 0, 0), group(1, 1, 1, 0, 1), group(2, 1, 1, 1, 1)};
        List<Pick> first = picks(1, batch);
        assertThat(first).hasSize(3);
        assertThat(first)
                .extracting(pick -> pick.group().ordinal() + ":" + pick.samples()[0])
                .contains("0:1", "1:2");
        assertThat(picks(2, batch)).hasSize(6);
        assertThat(picks(2, batch)).allSatisfy(pick -> assertThat(pick.weight()).isEqualTo(1));
    }

    @Test
    void equalOnesAreDrawn() {
        GroupSummary equal = group(0, DoubleStream.generate(() -> 1).limit(8).toArray());
        assertThat(picks(1, equal)).hasSize(2).isNotEqualTo(picks(1, group(5, equal.rewards())));
    }

    @Test
    void sharesAreChecked() {
        assertThatThrownBy(() -> new AdvantageVariance(0, 1))
                .hasMessage("Invalid first-share: 0.0 (must be in (0, 1])");
        assertThatThrownBy(() -> new AdvantageVariance(1, 2)).hasMessage("Invalid last-share: 2.0 (must be in (0, 1])");
    }
}
