package org.waggle.flow.sampler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.data.Moments;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.spi.Sampler;
import org.waggle.flow.schedule.Scheduler;
import org.waggle.search.sampler.BestOfN;
import org.waggle.search.sampler.FkSteering;

/** The samplers against p(x) exp(λ r(x)), which for a Gaussian mixture and a quadratic reward is a known mixture. */
@Tag("slow")
class TiltedDensityTest {
    private static final double LAMBDA = 1.5;
    private static final int SAMPLES = 600;
    private static final int STEPS = 24;
    private static final SamplingSettings SETTINGS = new SamplingSettings(1, 0, 1, 0, STEPS);

    /** Returns the exact share of the right-hand component. */
    private static double rightShare(double lambda) {
        double variance = Math.pow(ExactRollout.DEVIATION, 2) + Math.pow(ExactRollout.REWARD_DEVIATION, 2) / lambda;
        return 1 / (1 + Math.exp(-Math.pow(2 * ExactRollout.CENTER, 2) / (2 * variance)));
    }

    /** Allows three standard errors. */
    private static void assertShare(double[] points, double expected) {
        double share = DoubleStream.of(points).map(x -> x > 0 ? 1 : 0).average().orElseThrow();
        assertThat(share).isCloseTo(expected, within(3 * Math.sqrt(expected * (1 - expected) / points.length)));
        assertThat(DoubleStream.of(points).map(Math::abs).average().orElseThrow())
                .isCloseTo(ExactRollout.CENTER, within(0.06));
    }

    static List<Scheduler> schedulers() {
        return List.of(ExactRollout.flow(), ExactRollout.ddim());
    }

    @ParameterizedTest
    @MethodSource("schedulers")
    void stochasticStepsKeepTheModelsDistribution(Scheduler scheduler) {
        double[] points =
                new ExactRollout(scheduler, 1, SAMPLES).points(new Sde(200, 0.7, 1, false, StepWeights.NOISE));

        assertShare(points, 0.5);
        assertThat(Moments.of(DoubleStream.of(points).map(Math::abs).toArray()).deviation())
                .isCloseTo(ExactRollout.DEVIATION, within(0.035));
    }

    @ParameterizedTest
    @CsvSource({"DIFFERENCE, false", "DIFFERENCE, true", "MAX, false", "SUM, true"})
    void fkSteeringSamplesItWithEveryPotential(FkSteering.Potential potential, boolean adaptive) {
        Sampler sampler = new FkSteering(32, LAMBDA, 8, potential, adaptive, false, "", SETTINGS);

        assertShare(new ExactRollout(ExactRollout.ddim(), 1, SAMPLES).points(sampler), rightShare(LAMBDA));
    }

    @Test
    void svddSamplesIt() {
        assertShare(
                new ExactRollout(ExactRollout.ddim(), 1, SAMPLES).points(new Svdd(STEPS, 1, 12, 1 / LAMBDA)),
                rightShare(LAMBDA));
    }

    @Test
    void dtsSamplesIt() {
        Sampler sampler = new TreeSampling(STEPS, 1, 64, 3, LAMBDA, 2, 0.8, false, 1);

        assertShare(new ExactRollout(ExactRollout.ddim(), SAMPLES, 1).points(sampler), rightShare(LAMBDA));
    }

    private static double[] searched(double rewardScale, double exploration) {
        return new ExactRollout(ExactRollout.flow(), 8, 1)
                .withRewardScale(rewardScale)
                .points(new TreeSampling(5, 1, 26, 5, LAMBDA, 1, 0.6, true, exploration));
    }

    @Test
    void aTreeSearchDoesNotDependOnTheRewardsScale() {
        assertThat(searched(1, 1)).isEqualTo(searched(1.0 / 128, 1)).isEqualTo(searched(128, 1));
    }

    @Test
    void explorationChangesATreeSearch() {
        assertThat(searched(1, 0)).isNotEqualTo(searched(1, 8));
    }

    static List<Sampler> searches() {
        return List.of(
                new FkSteering(64, LAMBDA, 0, FkSteering.Potential.DIFFERENCE, false, true, "", SETTINGS),
                new BestOfN(64, "", SETTINGS),
                new TreeSampling(STEPS, 1, 64, 3, LAMBDA, 2, 0.8, true, 1),
                new NoiseOptimization(8, 50, 1, 0.1, 0));
    }

    @ParameterizedTest
    @MethodSource("searches")
    void searchesEndAtTheRewardsMaximum(Sampler sampler) {
        double[] errors = DoubleStream.of(new ExactRollout(ExactRollout.flow(), 20, 1).points(sampler))
                .map(x -> Math.abs(x - ExactRollout.CENTER))
                .toArray();

        assertThat(Moments.of(errors).mean()).isLessThan(0.05);
    }
}
