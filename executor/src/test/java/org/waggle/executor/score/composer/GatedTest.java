package org.waggle.executor.score.composer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Scores;
import org.waggle.common.recipe.Penalty;
import org.waggle.common.recipe.yaml.ScalarReader;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.executor.Examples;

class GatedTest {
    private static final WeightedSum SUM = new WeightedSum(Map.of("exact", 2.0, "format", 0.5));
    private static final Gated GATED = new Gated("format", 1, Penalty.of(-1), SUM);

    @Test
    void channelsCountWhereTheGateIsOpen() {
        // 2 · 1 + 0.5 · 1 where the format is right, -1 where it isn't, however right the answer is.
        double[] rewards = GATED.compose(
                Examples.group(Examples.PROBLEM, "2", "2", "3"),
                new TreeMap<>(Map.of("exact", Scores.of(1, 1, 0), "format", Scores.of(1, 0.5, 1))),
                Examples.CONTEXT);
        assertThat(rewards).containsExactly(2.5, -1, 0.5);
    }

    @Test
    void failingNeverPaysUnlessItsRewardIsStated() {
        assertThat(composed(Penalty.LOWEST, -3, -1, 2)).containsExactly(-3, -1, -3);
        assertThat(composed(Penalty.LOWEST, -3, -1, -5)).containsExactly(-3, -1, -5);
        assertThat(composed(Penalty.LOWEST, 3, 1, 2)).containsExactly(3, 1, 0);
        assertThat(composed(Penalty.of(0), -3, -1, 2)).containsExactly(-3, -1, 0);
    }

    @Test
    void aStoredNumberKeepsItsMeaning() {
        assertThat(read("0")).isEqualTo(Penalty.of(0)).hasToString("0");
        assertThat(read("lowest")).isEqualTo(Penalty.LOWEST).hasToString("lowest");
        assertThatThrownBy(() -> read("least"))
                .hasMessageStartingWith("Invalid otherwise: least (must be a number or lowest)");
    }

    private static Object read(String text) {
        return ScalarReader.read(Penalty.class, new YamlNode.Scalar(text, false, "line 1"), "otherwise");
    }

    /** The last of three completions fails the gate. */
    private static double[] composed(Penalty otherwise, double... logits) {
        return new Gated("finished", 1, otherwise, new WeightedSum(Map.of("model", 1.0, "finished", 0.0)))
                .compose(
                        Examples.group(Examples.PROBLEM, "2", "2", "3"),
                        new TreeMap<>(Map.of("model", Scores.of(logits), "finished", Scores.of(1, 1, 0))),
                        Examples.CONTEXT);
    }

    @Test
    void theGateIsOneOfTheRewards() {
        assertThat(GATED.objection(List.of("exact", "format"))).isEmpty();
        assertThat(GATED.objection(List.of("exact"))).isEqualTo("channel format (must be one of the rewards [exact])");
        assertThat(GATED.objection(List.of("format", "other"))).startsWith("weights of [exact, format]");
    }

    @Test
    void numbersMustBeFinite() {
        assertThatThrownBy(() -> new Gated("format", Double.NaN, Penalty.of(0), SUM))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("Invalid threshold: NaN (must be finite)");
        assertThatThrownBy(() -> new Gated("format", 0, Penalty.of(Double.NaN), SUM))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("Invalid otherwise: NaN (must be finite)");
    }
}
