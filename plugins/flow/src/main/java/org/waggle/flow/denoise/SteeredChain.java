package org.waggle.flow.denoise;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.Sampler.Rollout;
import org.waggle.search.branch.Candidates;
import org.waggle.search.sampler.FkSteering;
import org.waggle.search.sampler.ParticleWeights;

/**
 * {@link FkSteering} of a diffusion model: every step is stochastic, and particles are scored on their estimates of the
 * clean sample.
 */
final class SteeredChain {
    /** η of DDIM, or the noise level of a flow model's SDE. */
    private static final double NOISE = 1;

    private final Rollout rollout;
    private final FkSteering steering;
    private final Denoising run;
    private final int particles;

    SteeredChain(Rollout rollout, FkSteering steering) {
        this.rollout = rollout;
        this.steering = steering;
        this.run = new Denoising(rollout, steering.settings().maxTokens());
        this.particles = steering.particles();
    }

    void sample() {
        List<Particle> samples = run.paths();
        List<ParticleWeights> weights = samples.stream()
                .map(sample -> new ParticleWeights(steering, sample.seed()))
                .toList();
        List<Particle> paths = samples.stream()
                .flatMap(sample -> IntStream.range(0, particles).mapToObj(i -> particle(sample, i)))
                .toList();
        for (int step = 0; step < run.chain().steps(); step++) {
            paths = advance(paths, weights, step);
        }
        double[] rewards = run.rewards(paths);
        for (int i = 0; i < samples.size(); i++) {
            Particle chosen = paths.get(i * particles + weights.get(i).choose(ofSample(rewards, i)));
            rollout.finished(chosen.request(), run.completion(chosen, 0));
        }
    }

    private Particle particle(Particle sample, int index) {
        Seed seed = Candidates.seed(run.request(sample), sample.sample(), index);
        return sample.with(seed).at(run.chain().initial(seed));
    }

    private List<Particle> advance(List<Particle> paths, List<ParticleWeights> weights, int step) {
        Chain chain = run.chain();
        float[][] predictions = chain.predict(paths, step);
        boolean resamples = steering.every() > 0 && step > 0 && step % steering.every() == 0;
        int[] ancestors = resamples
                ? ancestors(weights, run.rewards(run.estimates(paths, predictions, step)), step)
                : IntStream.range(0, paths.size()).toArray();
        return IntStream.range(0, paths.size())
                .mapToObj(i -> chain.move(
                        paths.get(i).at(paths.get(ancestors[i]).latent()),
                        predictions[ancestors[i]],
                        step,
                        chain.untrained(NOISE)))
                .toList();
    }

    private int[] ancestors(List<ParticleWeights> weights, double[] rewards, int step) {
        return IntStream.range(0, weights.size())
                .flatMap(i -> IntStream.of(weights.get(i).resample(ofSample(rewards, i), step))
                        .map(own -> i * particles + own))
                .toArray();
    }

    private double[] ofSample(double[] rewards, int sample) {
        return Arrays.copyOfRange(rewards, sample * particles, (sample + 1) * particles);
    }
}
