package org.waggle.agents.composer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Remark;
import org.waggle.common.data.Scores;
import org.waggle.executor.Examples;
import org.waggle.executor.score.composer.WeightedSum;

class GatedByPriorityTest {
    private static final WeightedSum SUM = new WeightedSum(Map.of("tests", 1.0, "patch", 1.0, "form", 1.0));
    private static final GatedByPriority GATED =
            new GatedByPriority(Map.of("tests", new Gate(2, 0.5), "patch", new Gate(1, 1)), SUM);

    @Test
    void aChannelCountsWhereAllOfHigherPriorityReachTheirThresholds() {
        double[] rewards = GATED.compose(
                Examples.group(Examples.PROBLEM, "a", "b", "c", "d"),
                new TreeMap<>(Map.of(
                        "tests", Scores.of(1, 0.5, 0.4, 0.4),
                        "patch", Scores.of(1, 0.9, 1, 0),
                        "form", Scores.of(0.1, 0.1, 0.1, -7))),
                Examples.CONTEXT);
        // All open; then patch closed for form; then tests closed for both, a penalty included.
        assertThat(rewards).containsExactly(1 + 1 + 0.1, 0.5 + 0.9, 0.4, 0.4);
    }

    @Test
    void gatesOfOnePriorityLeaveEachOtherAlone() {
        GatedByPriority equal = new GatedByPriority(Map.of("tests", new Gate(1, 1), "patch", new Gate(1, 1)), SUM);
        double[] rewards = equal.compose(
                Examples.group(Examples.PROBLEM, "a"),
                new TreeMap<>(Map.of("tests", Scores.of(0), "patch", Scores.of(1), "form", Scores.of(5))),
                Examples.CONTEXT);
        assertThat(rewards).containsExactly(1);
    }

    @Test
    void gatesAreAmongTheRewards() {
        assertThat(GATED.objection(List.of("tests", "patch", "form"))).isEmpty();
        assertThat(GATED.objection(List.of("tests", "form")))
                .isEqualTo("gates [patch, tests] (must be among the rewards [form, tests])");
        assertThat(GATED.objection(List.of("tests", "patch"))).startsWith("weights of [form, patch, tests]");
    }

    @Test
    void gatesThatGateNothingAreRefused() {
        assertThatThrownBy(() -> new GatedByPriority(Map.of(), SUM))
                .hasMessage("Invalid gates: {} (must name at least one reward channel)");
        assertThatThrownBy(() -> new Gate(0, 1))
                .hasMessage("Invalid priority: 0 (must be >= 1; channels without a gate have 0)");
        assertThatThrownBy(() -> new Gate(1, Double.NaN)).hasMessage("Invalid threshold: NaN (must be finite)");
    }

    @Test
    void aGateThatDoesNotApplyIsOpen() {
        GatedByPriority gated = new GatedByPriority(
                Map.of("tests", new Gate(1, 5)), new WeightedSum(Map.of("tests", 0.0, "form", 1.0)));
        double[] rewards = gated.compose(
                Examples.group(Examples.PROBLEM, "a", "b"),
                new TreeMap<>(Map.of(
                        "tests",
                        new Scores(new double[] {2, 0}, new double[2][0], List.of(Remark.NONE, Remark.NOT_APPLICABLE)),
                        "form",
                        Scores.of(1, 1))),
                Examples.CONTEXT);
        assertThat(rewards).containsExactly(0, 1);
    }
}
