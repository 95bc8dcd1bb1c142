package org.waggle.research.composer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Scores;
import org.waggle.executor.Examples;
import org.waggle.executor.score.composer.WeightedSum;

class ParTest {
    private static final WeightedSum SUM = new WeightedSum(Map.of("judge", 1.0, "first", 1.0, "second", 0.0));

    private static double[] compose(Par par, double... judged) {
        double[] first = new double[judged.length];
        double[] second = new double[judged.length];
        Arrays.fill(first, 1);
        Arrays.fill(second, 1 - Math.log(3));
        return par.compose(
                Examples.group(Examples.PROBLEM, "a", "b", "c"),
                new TreeMap<>(
                        Map.of("judge", Scores.of(judged), "first", Scores.of(first), "second", Scores.of(second))),
                Examples.CONTEXT);
    }

    @Test
    void theRewardIsTheProbabilityToBePreferred() {
        // σ(0) = 1/2 and σ(ln 3) = 3/4; with twice the steepness σ(2 ln 3) = 9/10.
        assertThat(compose(new Par("judge", List.of("first"), 1, SUM), 1, 1 + Math.log(3), 1 - Math.log(3)))
                .containsExactly(new double[] {0.5, 0.75, 0.25}, within(1e-12));
        assertThat(compose(new Par("judge", List.of("first"), 2, SUM), 1, 1 + Math.log(3), 1 - Math.log(3)))
                .containsExactly(new double[] {0.5, 0.9, 0.1}, within(1e-12));
    }

    @Test
    void severalReferencesCountTheSame() {
        assertThat(compose(new Par("judge", List.of("first", "second"), 1, SUM), 1, 1, 1)[0])
                .isCloseTo((0.5 + 0.75) / 2, within(1e-12));
    }

    @Test
    void howeverHighTheScoreTheRewardIsBounded() {
        assertThat(compose(new Par("judge", List.of("first"), 1, SUM), 1e300, -1e300, 60))
                .containsExactly(1, 0, 1);
    }

    @Test
    void referencesAreChannelsOfTheirOwn() {
        Par par = new Par("judge", List.of("first"), 1, SUM);
        assertThat(par.objection(List.of("judge", "first", "second"))).isEmpty();
        assertThat(par.objection(List.of("judge", "second")))
                .isEqualTo("channel judge or references [first] (must be among the rewards [judge, second])");
        assertThatThrownBy(() -> new Par("judge", List.of("judge"), 1, SUM))
                .hasMessage("Invalid references: [judge] (must name at least one reward channel, other than judge)");
        assertThatThrownBy(() -> new Par("judge", List.of("first"), 0, SUM))
                .hasMessage("Invalid steepness: 0.0 (must be > 0)");
    }
}
