package org.waggle.executor.learn.advantage;

import static java.lang.Double.NaN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Scores;
import org.waggle.common.recipe.Penalty;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.Composer;
import org.waggle.executor.Examples;
import org.waggle.executor.LocalBatch;
import org.waggle.executor.score.composer.Gated;
import org.waggle.executor.score.composer.WeightedSum;

class NormalizeThenSumTest {
    private static final Composer WEIGHTS = new WeightedSum(Map.of("a", 1.0, "b", 3.0));
    private static final Set<String> CHANNELS = Set.of("a", "b");
    private static final AdvantageEstimator WRAPPED = new MaskTruncated(new NormalizeThenSum(1e-4));

    /** The expected values are those of GRPOTrainer in TRL 1.20, where NaN is a reward of None. */
    @Test
    void advantagesAreThoseOfTrlEvenIfRewardsDoNotApply() {
        ScoredGroup mixed = group(Scores.of(1, 2, 6, 3), Scores.of(NaN, 1, 0, 1), 1, 5, 6, 6);
        ScoredGroup flat = group(Scores.of(4, 4, NaN, 4), Scores.of(NaN, NaN, NaN, 5), 4, 4, NaN, 19);

        AdvantageEstimator fitted = NormalizeThenSum.weighted(WRAPPED, WEIGHTS, CHANNELS)
                .fittedTo(new LocalBatch(List.of(mixed, flat)), Examples.CONTEXT);

        assertThat(advantages(fitted, mixed))
                .containsExactly(new double[] {-0.7254025, 0.9942304, -1.6257595, 1.3569316}, within(1e-6));
        assertThat(advantages(fitted, flat)).containsExactly(new double[3], within(1e-6));
    }

    @Test
    void onlyAWeightedSumProvidesWeights() {
        Composer gated = new Gated("a", 1, Penalty.of(0), WEIGHTS);

        assertThat(NormalizeThenSum.lacksWeights(WRAPPED, gated, CHANNELS)).isTrue();
        assertThat(NormalizeThenSum.lacksWeights(WRAPPED, WEIGHTS, CHANNELS)).isFalse();
        assertThat(NormalizeThenSum.lacksWeights(new LeaveOneOut(0), gated, CHANNELS))
                .isFalse();
    }

    @Test
    void epsilonMustBePositive() {
        assertThatThrownBy(() -> new NormalizeThenSum(0)).hasMessage("Invalid epsilon: 0.0 (must be > 0)");
    }

    private static ScoredGroup group(Scores a, Scores b, double... rewards) {
        return new ScoredGroup(Examples.scored(rewards).group(), Map.of("a", a, "b", b), rewards);
    }

    private static double[] advantages(AdvantageEstimator estimator, ScoredGroup group) {
        return Stream.of(estimator.estimate(group.at(group.places())))
                .mapToDouble(tokens -> tokens[0])
                .toArray();
    }
}
