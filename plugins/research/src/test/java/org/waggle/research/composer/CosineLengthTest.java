package org.waggle.research.composer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Scores;
import org.waggle.executor.Examples;
import org.waggle.executor.score.composer.WeightedSum;

class CosineLengthTest {
    private static final WeightedSum SUM = new WeightedSum(Map.of("met", 1.0));

    /** Completions of 1, 2, … tokens, of 8 that are allowed. */
    private static double[] compose(double... met) {
        return new CosineLength(0.2, -2, SUM, List.of())
                .compose(
                        Examples.group(Examples.PROBLEM, "a,b,c,d,e,f,g,h".split(",")),
                        new TreeMap<>(Map.of("met", Scores.of(met))),
                        Examples.CONTEXT);
    }

    @Test
    void lengthPaysWhereTheRewardIsGoodAndCostsWhereItIsBad() {
        double[] rewards = compose(0, 0.2, 0, 0.6, 0, 0.19, 0, 1);
        double quarter = (1 - Math.sqrt(0.5)) / 2;
        assertThat(rewards[1]).isCloseTo(2 * quarter * 0.2, within(1e-12));
        // Half of the longest: f is 1/2.
        assertThat(rewards[3]).isCloseTo(0.6, within(1e-12));
        assertThat(rewards[5]).isCloseTo(-(1 - quarter), within(1e-12));
        assertThat(rewards[7]).isEqualTo(-2);
    }

    @Test
    void numbersMustBeFinite() {
        assertThatThrownBy(() -> new CosineLength(Double.NaN, 0, SUM, List.of()))
                .hasMessage("Invalid threshold: NaN (must be finite)");
        assertThatThrownBy(() -> new CosineLength(0, Double.NaN, SUM, List.of()))
                .hasMessage("Invalid too-long: NaN (must be finite)");
    }

    @Test
    void aWrongAnswerInTheRightFormatIsIncorrect() {
        double[] rewards = new CosineLength(0.2, -2, new WeightedSum(Map.of("met", 1.0, "format", 1.0)), List.of("met"))
                .compose(
                        Examples.group(Examples.PROBLEM, "a,b,c,d".split(",")),
                        new TreeMap<>(Map.of("met", Scores.of(0, 0, 0, 0), "format", Scores.of(1, 1, 1, 1))),
                        Examples.CONTEXT);
        assertThat(rewards[3]).isCloseTo(-0.5, within(1e-12));
    }
}
