package org.waggle.flow.sampler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.spi.Sampler;
import org.waggle.flow.denoise.Term;

/** Which steps the samplers of the training methods share, perturb and train. */
class TrainingSamplersTest {
    private static ExactRollout sampled(Sampler sampler, int samples, int step) {
        ExactRollout rollout = new ExactRollout(ExactRollout.flow(), 1, samples).at(step, 10);
        sampler.sample(rollout);
        return rollout;
    }

    private static List<Integer> trained(ExactRollout rollout, int sample) {
        return rollout.terms(sample).stream().map(Term::token).toList();
    }

    private static long distinctLatents(ExactRollout rollout, int term) {
        return IntStream.range(0, rollout.completions.size())
                .mapToObj(sample -> rollout.terms(sample).get(term).query().key())
                .distinct()
                .count();
    }

    @Test
    void aStoredStepHasTheLogProbabilityThatItWasSampledWith() {
        ExactRollout rollout = sampled(new Sde(5, 0.7, 1, false, StepWeights.NOISE), 1, 1);

        assertThat(trained(rollout, 0)).containsExactly(0, 1, 2, 3);
        for (Term term : rollout.terms(0)) {
            float logp = (float) term.logp(term.mean(rollout.predict(List.of(term.query()))[0]));
            assertThat(logp).isEqualTo(rollout.completions.get(0).trace().logpPolicy()[term.token()]);
        }
    }

    @Test
    void stepsAreWeightedByTheirNoise() {
        for (Sampler sampler :
                List.of(new Sde(6, 1, 0.1, true, StepWeights.NOISE), new Branching(6, 0.7, 0.5, StepWeights.NOISE))) {
            List<Term> terms = sampled(sampler, 1, 1).terms(0);
            double mean = terms.stream()
                    .mapToDouble(term -> term.transition().std())
                    .average()
                    .orElseThrow();

            assertThat(terms)
                    .allSatisfy(term -> assertThat(term.weight())
                            .isCloseTo(term.transition().std() / mean, within(1e-12)));
        }
    }

    @Test
    void equalWeightsAreOne() {
        assertThat(sampled(new Sde(5, 1, 0.1, false, StepWeights.EQUAL), 1, 1).terms(0))
                .extracting(Term::weight)
                .hasSize(4)
                .containsOnly(1.0);
    }

    @Test
    void theNoiseOfHiCoGenFallsAlongACosine() {
        Sde sampler = new Sde(5, 1, 0.1, true, StepWeights.NOISE);

        assertThat(IntStream.of(0, 2, 4).mapToDouble(sampler::noiseAt).toArray())
                .containsExactly(new double[] {1, 0.55, 0.1}, within(1e-12));
        assertThat(distinctLatents(sampled(sampler, 4, 1), 0)).isOne();
    }

    @Test
    void granularTrainsOneStepOfEachSampleAndScoresItsCoarserContinuations() {
        ExactRollout rollout = sampled(new Granular(8, 0.7, 2, List.of(2, 3)), 4, 1);

        assertThat(IntStream.range(0, 4).mapToObj(sample -> trained(rollout, sample)))
                .containsExactly(List.of(0), List.of(1), List.of(0), List.of(1));
        assertThat(distinctLatents(rollout, 0)).isEqualTo(2);
        assertThat(rollout.completions.get(0).extra().get(Granular.COARSE_REWARDS))
                .matches("-[\\d.]+,-[\\d.]+");
    }

    @Test
    void aNoiseTreeEvaluatesEachNodeOnceAndSlides() {
        NoiseTree sampler = new NoiseTree(6, 0.7, 2, 0.5, 3);
        ExactRollout rollout = sampled(sampler, 4, 1);

        assertThat(rollout.costs).containsEntry("denoiser_calls", 1.0 + 2 + 4 * 4);
        assertThat(trained(rollout, 0)).containsExactly(0, 1, 6, 7);
        assertThat(trained(sampled(sampler, 4, 4), 0)).containsExactly(1, 2, 6, 7);
    }

    @Test
    void branchingTrainsAnIntervalThatGrowsBackwards() {
        Branching sampler = new Branching(6, 0.7, 0.5, StepWeights.NOISE);
        ExactRollout first = sampled(sampler, 3, 1);

        assertThat(trained(first, 0)).containsExactly(3, 4);
        assertThat(distinctLatents(first, 0)).isOne();
        assertThat(distinctLatents(first, 1)).isEqualTo(3);
        assertThat(trained(sampled(sampler, 3, 10), 0)).containsExactly(0, 1, 2, 3, 4);
    }
}
