package org.waggle.research.allocator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.SampleSummary;
import org.waggle.common.data.Seed;
import org.waggle.common.data.StopReason;
import org.waggle.common.spi.Allocator.Allotment;
import org.waggle.executor.Examples;

class GradientVarianceTest {
    private static final GradientVariance ALLOCATOR = new GradientVariance(4, 5, true, 0, 2, 0);

    /** A problem of which some completions are right; only their norms count. */
    private static GroupSummary group(int problem, int right, double norm) {
        List<SampleSummary> samples = new ArrayList<>();
        for (int sample = 0; sample < 4; sample++) {
            boolean isRight = sample < right;
            samples.add(new SampleSummary(
                    sample,
                    isRight ? 1 : 0,
                    new TreeMap<>(),
                    3,
                    3,
                    0,
                    0,
                    StopReason.LENGTH,
                    0,
                    isRight ? norm : 1000,
                    false));
        }
        return Examples.groupSummary(new GroupId(1, 0, problem), "problem " + problem, samples);
    }

    @Test
    void everyProblemIsProbedAndTheRestGoesWhereVarianceIsHighest() {
        assertThat(ALLOCATOR.usesGradientNorms(0)).isTrue();
        assertThat(ALLOCATOR.next(2, List.of(), Examples.CONTEXT))
                .containsExactly(new Allotment(0, 4), new Allotment(1, 4));

        // Gains: 1 / sqrt(1) = 1, 1 / sqrt(1/4) = 2, none, 3 / sqrt(1/4) = 6, 1 / sqrt(1) = 1. Of 25: 2.5, 5, 0, 15,
        // 2.5.
        List<GroupSummary> probes =
                List.of(group(0, 4, 1), group(1, 1, 1), group(2, 0, 1), group(3, 1, 3), group(4, 4, 1));
        assertThat(ALLOCATOR.next(5, List.of(probes), Examples.CONTEXT))
                .containsExactly(new Allotment(0, 3), new Allotment(1, 5), new Allotment(3, 15), new Allotment(4, 2));
        assertThat(ALLOCATOR.usesGradientNorms(1)).isFalse();
        assertThat(ALLOCATOR.next(5, List.of(probes, probes), Examples.CONTEXT)).isEmpty();
    }

    @Test
    void hardProblemsAreHeldBackAndGradientsMayBeLeftOut() {
        // 1 / sqrt(1/4 + alpha / (1/4)) = 1 for alpha = 3/16; the other 1 / sqrt(1 + 3/16) = 0.918.
        GradientVariance held = new GradientVariance(4, 24, false, 0.1875, 2, 0);
        assertThat(held.usesGradientNorms(0)).isFalse();
        assertThat(held.next(2, List.of(List.of(group(0, 1, 9), group(1, 4, 1))), Examples.CONTEXT))
                .containsExactly(new Allotment(0, 25), new Allotment(1, 23));
    }

    @Test
    void whereNothingIsRightNothingMoreIsDrawn() {
        assertThat(ALLOCATOR.next(1, List.of(List.of(group(0, 0, 1))), Examples.CONTEXT))
                .isEmpty();
    }

    @Test
    void sharesAddUpToTheTotal() {
        for (int trial = 0; trial < 200; trial++) {
            Seed seed = new Seed(5).at(trial);
            double[] gains = IntStream.rangeClosed(0, (int) seed.below(9))
                    .mapToDouble(i -> 0.001 + seed.at(i).uniform())
                    .toArray();
            int total = (int) seed.at("total").below(100);
            int[] shares = GradientVariance.shares(gains, total);
            double sum = Arrays.stream(gains).sum();
            assertThat(Arrays.stream(shares).sum()).isEqualTo(total);
            for (int i = 0; i < gains.length; i++) {
                assertThat(Math.abs(shares[i] - total * gains[i] / sum)).isLessThan(1);
            }
        }
    }

    @Test
    void rangesAreChecked() {
        assertThatThrownBy(() -> new GradientVariance(0, 8, true, 0, 2, 0))
                .hasMessage("Invalid probe: 0 (must be >= 1)");
        assertThatThrownBy(() -> new GradientVariance(8, 0, true, 0, 2, 0))
                .hasMessage("Invalid samples: 0 (must be >= 1)");
        assertThatThrownBy(() -> new GradientVariance(8, 8, true, -1, 2, 0))
                .hasMessage("Invalid alpha: -1.0 (must be >= 0)");
        assertThatThrownBy(() -> new GradientVariance(8, 8, true, 0, 0, 0))
                .hasMessage("Invalid beta: 0.0 (must be >= 1)");
    }
}
