package org.waggle.driver.run.evaluation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class RankingTest {
    private static Map<String, Double> metrics(double[] right, double... wrong) {
        return new Ranking(right, wrong).metrics();
    }

    private static Map<String, Double> measured(double accuracy, double withTies, double reciprocalRank) {
        return Map.of("accuracy", accuracy, "accuracy_with_ties", withTies, "mrr", reciprocalRank);
    }

    @Test
    void theRightAnswerMustBeatEveryWrongOne() {
        assertThat(metrics(new double[] {3}, 2, 1, -5)).isEqualTo(measured(1, 1, 1));
        assertThat(metrics(new double[] {2}, 3, 1, -5)).isEqualTo(measured(0, 0, 1.0 / 2));
    }

    @Test
    void onEqualScoresTheWrongAnswerRanksFirst() {
        assertThat(metrics(new double[] {2}, 2, 2, 1)).isEqualTo(measured(0, 1, 1.0 / 3));
        assertThat(metrics(new double[] {0.0}, -0.0)).isEqualTo(measured(0, 1, 1.0 / 2));
    }

    @Test
    void ofSeveralRightAnswersTheWorstCountsForAccuracyAndTheBestForTheRank() {
        assertThat(metrics(new double[] {1, 3}, 2, 0)).isEqualTo(measured(0, 0, 1));
        assertThat(metrics(new double[] {2, 3}, 2, 0)).isEqualTo(measured(0, 1, 1));
        assertThat(metrics(new double[] {1, 2}, 3, 2, 0)).isEqualTo(measured(0, 0, 1.0 / 3));
    }
}
