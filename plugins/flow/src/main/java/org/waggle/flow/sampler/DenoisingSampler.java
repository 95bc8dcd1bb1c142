package org.waggle.flow.sampler;

import java.util.List;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Completion;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.Sampler.Rollout;
import org.waggle.flow.denoise.Denoising;
import org.waggle.flow.denoise.Particle;

/** A sampler that moves latents through a fixed number of denoising steps. */
interface DenoisingSampler extends Sampler {
    String STEPS = "Number of denoising steps, >= 2.";
    String NOISE =
            "Noise of a stochastic step, > 0: eta of DDIM (at most 1), or the noise level of a flow model's SDE.";

    int steps();

    /** Returns a finished path for each requested sample. */
    List<Particle> denoise(Denoising run);

    /** Returns the completion of a finished path. */
    default Completion completion(Denoising run, Particle path) {
        return run.completion(path, 0);
    }

    @Override
    default void sample(Rollout rollout) {
        Denoising run = new Denoising(rollout, steps());
        denoise(run).forEach(path -> rollout.finished(path.request(), completion(run, path)));
    }

    @Override
    default SamplingSettings settings() {
        return new SamplingSettings(1, 0, 1, 0, steps());
    }

    @Override
    default boolean supports(String mediaType) {
        return !mediaType.equals(Attachment.TEXT);
    }

    @Override
    default boolean usesRewards() {
        return true;
    }

    static void check(int steps, double noise) {
        Check.that(steps >= 2, "steps", steps, "must be >= 2");
        Check.positive("noise", noise);
    }
}
