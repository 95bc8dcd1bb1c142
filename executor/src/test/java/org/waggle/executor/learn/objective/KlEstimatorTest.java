package org.waggle.executor.learn.objective;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.waggle.executor.learn.objective.Aggregation.TOKEN_MEAN;

import java.util.List;
import java.util.function.DoubleBinaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Seed;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.TokenArrays;
import org.waggle.executor.Examples;

/** The formulas are those of verl's {@code kl_penalty_forward} and OpenRLHF's {@code compute_approx_kl}, unclamped. */
class KlEstimatorTest {
    private static final double BETA = 0.3;
    private static final double STEP = 1e-5;

    private static double k2(double logp, double ref) {
        return 0.5 * Math.pow(logp - ref, 2);
    }

    private static double k3(double logp, double ref) {
        return Math.exp(ref - logp) - (ref - logp) - 1;
    }

    static Stream<KlPenalized> objectives() {
        return Stream.of(KlEstimator.values())
                .flatMap(estimator -> Stream.of(
                        new ClippedRatio(TOKEN_MEAN, 0.2, 0.2, BETA, false, estimator),
                        new ClippedSequenceRatio(TOKEN_MEAN, 0.2, 0.2, BETA, false, true, estimator),
                        new ClippedWeight(TOKEN_MEAN, 2, BETA, false, estimator),
                        new SoftClippedRatio(TOKEN_MEAN, 1, 1.05, BETA, false, estimator),
                        new TwoSidedClip(TOKEN_MEAN, 0.2, 0.2, 2, BETA, false, estimator)));
    }

    @ParameterizedTest
    @MethodSource("objectives")
    void thePenaltyItsSlopeAndTheMetricFollowTheFormulaOnGeneratedTokens(KlPenalized objective) {
        DoubleBinaryOperator formula =
                objective.klEstimator() == KlEstimator.K2 ? KlEstimatorTest::k2 : KlEstimatorTest::k3;
        for (int index = 0; index < 200; index++) {
            Seed seed = new Seed(1).at(index);
            float logp = (float) (-6 * seed.at("policy").uniform());
            float ref = (float) (-6 * seed.at("reference").uniform());
            double kl = formula.applyAsDouble(logp, ref);
            double slope =
                    (formula.applyAsDouble(logp + STEP, ref) - formula.applyAsDouble(logp - STEP, ref)) / (2 * STEP);

            ItemLoss loss = withoutAdvantage(objective, logp, ref);

            assertThat(loss.loss()).isCloseTo(BETA * kl, within(1e-9));
            assertThat((double) loss.derivatives().get(0).logp()[0]).isCloseTo(BETA * slope, within(2e-5));
            assertThat(loss.sums().means().get("kl")).isCloseTo(kl, within(1e-9));
        }
    }

    /** The old log-probability differs from both, since the penalty must not depend on it. */
    private static ItemLoss withoutAdvantage(KlPenalized objective, float logp, float ref) {
        TokenArrays token = Examples.tokenArrays(
                new float[] {logp}, new float[] {-7}, new float[] {ref}, new float[1], new float[1], new boolean[] {true
                });
        TrainingItem item = new TrainingItem(new GroupId(1, 0, 0), new int[] {0}, List.of(), 1, 1);
        return objective.loss(item, List.of(token), new BatchTotals(1, 1, 1, 1));
    }

    @Test
    void theBiasCorrectionIsRefusedWithK2() {
        assertThatThrownBy(() -> new ClippedRatio(TOKEN_MEAN, 0.2, 0.2, BETA, true, KlEstimator.K2))
                .hasMessage("Invalid kl-bias-correction: true (must be false with kl-estimator k2, whose gradient it"
                        + " would bias)");
    }
}
