package org.waggle.executor.score.reward.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.executor.score.reward.model.ModelReward.OfSteps;

class OfStepsTest {
    /** The steps have the probabilities 0.8 and 0.2, so the odds 4 and 1/4. */
    @ParameterizedTest
    @CsvSource({"MOST, 1.386294", "PRODUCT, 0.16", "GEOMETRIC_MEAN, 0.4", "MEAN_ODDS, 2.125"})
    void stepLogitsAreAggregated(OfSteps rule, double expected) {
        assertThat(rule.of(new double[] {Math.log(4), -Math.log(4)})).isCloseTo(expected, within(1e-6));
    }
}
