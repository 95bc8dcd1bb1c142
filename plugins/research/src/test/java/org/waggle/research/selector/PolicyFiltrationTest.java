package org.waggle.research.selector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Seed;
import org.waggle.executor.Examples;
import org.waggle.research.selector.PolicyFiltration.Filter;

class PolicyFiltrationTest {
    private static double[] probabilities(Filter filter, double power, double... rewards) {
        double[] weights = new PolicyFiltration(filter, 5, power).weights(rewards);
        double sum = Arrays.stream(weights).sum();
        return Arrays.stream(weights).map(weight -> weight / sum).toArray();
    }

    private static void assertProbabilities(double[] probabilities, double... expected) {
        assertThat(probabilities).containsExactly(expected, within(1e-12));
    }

    @Test
    void theBestIsAsLikelyAsAllOthers() {
        assertProbabilities(
                probabilities(Filter.BEST_AND_RANDOM, 1, 0.1, 0.9, 0.3, 0, 0.2), 0.125, 0.5, 0.125, 0.125, 0.125);
    }

    @Test
    void orOnlyTheBestAndTheWorstAreDrawn() {
        assertProbabilities(probabilities(Filter.BEST_AND_WORST, 1, 0.1, 0.9, 0.3, -2), 0, 0.5, 0, 0.5);
    }

    @Test
    void orThoseFarFromTheMean() {
        // The mean is 2; distances 2, 1, 0, 3 to the power of 2 are 4, 1, 0, 9.
        assertProbabilities(probabilities(Filter.POWER, 2, 0, 1, 2, 5), 4 / 14.0, 1 / 14.0, 0, 9 / 14.0);
        assertProbabilities(probabilities(Filter.POWER, 400, -1e300, 1e300, 0), 0.5, 0.5, 0);
    }

    @Test
    void equalRewardsShareWhatTheirRanksGet() {
        // Ranks 0 and 1 have 1/2 and 1/6.
        assertProbabilities(probabilities(Filter.BEST_AND_RANDOM, 1, 1, 0, 1, 0), 2 / 6.0, 1 / 6.0, 2 / 6.0, 1 / 6.0);
        assertProbabilities(probabilities(Filter.BEST_AND_WORST, 1, 1, 0, 0), 0.5, 0.25, 0.25);
        for (Filter filter : Filter.values()) {
            assertProbabilities(probabilities(filter, 1, 0.1, 0.1, 0.1, 0.1), 0.25, 0.25, 0.25, 0.25);
            assertProbabilities(probabilities(filter, 1, 3), 1);
        }
    }

    @Test
    void completionsAreDrawnWithReplacement() {
        PolicyFiltration selector = new PolicyFiltration(Filter.BEST_AND_WORST, 4, 1);
        int best = 0;
        for (int seed = 0; seed < 5000; seed++) {
            int[] drawn =
                    selector
                            .select(List.of(Examples.summary(0.5, 1, 0)), Examples.CONTEXT.with(new Seed(seed)))
                            .stream()
                            .mapToInt(pick -> pick.samples()[0])
                            .toArray();
            assertThat(drawn).hasSize(4).doesNotContain(0);
            best += (int) IntStream.of(drawn).filter(sample -> sample == 1).count();
        }
        // Standard error: 0.5 / √20000 = 0.0035.
        assertThat(best / 2e4).isCloseTo(0.5, within(0.015));
        assertThat(selector.select(List.of(Examples.summary()), Examples.CONTEXT))
                .isEmpty();
    }

    @Test
    void settingsThatDrawNothingAreRefused() {
        assertThatThrownBy(() -> new PolicyFiltration(Filter.POWER, 0, 1))
                .hasMessage("Invalid draws: 0 (must be >= 1)");
        assertThatThrownBy(() -> new PolicyFiltration(Filter.POWER, 1, 0))
                .hasMessage("Invalid power: 0.0 (must be > 0)");
    }
}
