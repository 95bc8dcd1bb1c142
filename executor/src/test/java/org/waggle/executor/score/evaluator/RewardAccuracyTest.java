package org.waggle.executor.score.evaluator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Scores;
import org.waggle.executor.Examples;

class RewardAccuracyTest {
    private static Map<String, Double> measured(Scores proxy, Scores gold) {
        ScoredGroup group = ScoredGroup.uncomposed(
                Examples.group(Examples.PROBLEM, "a", "b", "c", "d"),
                new TreeMap<>(Map.of("proxy", proxy, "gold", gold)));
        return new RewardAccuracy(1, 4, "proxy", "gold", Examples.SAMPLING).measure(group);
    }

    @Test
    void goldTiesAreSkippedAndTheRewardModelsCountAsWrong() {
        // Of a > b, a > c, a > d, b > d and c > d, the first is tied and the last reversed.
        assertThat(measured(Scores.of(5, 5, 1, 2), Scores.of(3, 1, 1, 0)))
                .isEqualTo(Map.of("accuracy", 0.6, "best-of-n", 2.0, "mean-score", 1.25));
    }

    @Test
    void equalGoldRewardsGiveNoAccuracy() {
        assertThat(measured(Scores.of(1, 2, 3, 4), Scores.of(1, 1, 1, 1))).containsOnlyKeys("best-of-n", "mean-score");
    }

    @Test
    void oneSampleIsRefused() {
        assertThatThrownBy(() -> new RewardAccuracy(1, 1, "proxy", "gold", Examples.SAMPLING))
                .hasMessage("Invalid samples: 1 (must be >= 2)");
    }
}
