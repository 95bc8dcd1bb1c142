package org.waggle.executor.learn.advantage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Moments;

/** The rewards x, x, x and -x have the mean x / 2, the sample deviation x and the population deviation x √3 / 2. */
class HugeRewardsTest {
    private static final double ROOT = Math.sqrt(3);

    @ParameterizedTest
    @ValueSource(doubles = {1e100, 1e154, 1e200, 1.7e308})
    void standardizedAdvantagesDoNotDependOnTheScale(double x) {
        double[] rewards = {x, x, x, -x};
        double[] ofPopulation = {1 / ROOT, 1 / ROOT, 1 / ROOT, -ROOT};

        assertThat(new GroupMean(GroupMean.Deviation.SAMPLE, 1e-4).advantages(rewards))
                .containsExactly(new double[] {0.5, 0.5, 0.5, -1.5}, within(1e-12));
        assertThat(new GroupMean(GroupMean.Deviation.POPULATION, 1e-4).advantages(rewards))
                .containsExactly(ofPopulation, within(1e-12));
        assertThat(new BatchMean(1e-8).advantages(rewards)).containsExactly(ofPopulation, within(1e-12));
    }

    @ParameterizedTest
    @ValueSource(doubles = {1, 1e200, 1.7e308})
    void momentsAreStoredAsFiniteNumbersAndMerged(double x) {
        Map<String, Double> stored = Moments.NONE.and(Moments.of(x, -x)).numbers();

        Moments all = Moments.ofNumbers(name -> stored.getOrDefault(name, 0.0)).and(Moments.of(x, x));

        assertThat(stored.values()).allMatch(Double::isFinite);
        assertThat(all.mean() / x).isCloseTo(0.5, within(1e-12));
        assertThat(all.deviation() / x).isCloseTo(ROOT / 2, within(1e-12));
    }
}
