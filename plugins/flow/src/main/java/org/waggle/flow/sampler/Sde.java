package org.waggle.flow.sampler;

import java.util.List;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.flow.denoise.Chain;
import org.waggle.flow.denoise.Denoising;
import org.waggle.flow.denoise.Particle;

/**
 * Every step is stochastic, as in DDPO (arXiv:2305.13301) and Flow-GRPO (arXiv:2505.05470). With a final noise, the
 * noise follows HiCoGen's cosine (arXiv:2511.19965) over the share p of the steps that are done:
 *
 * <pre>η(p) = final + (noise - final) (1 + cos πp) / 2</pre>
 */
@Doc("Diffusion: adds noise at every denoising step, and trains on the steps' Gaussian log-densities.")
public record Sde(
        @Default("10") @Doc(STEPS) int steps,
        @Default("0.7") @Doc(NOISE) double noise,

        @Default("1") @Doc("Noise of the last step as a fraction of the first's, > 0, along a cosine.")
        double finalFraction,

        @Default("false") @Doc("Whether the samples of a group start from the same initial noise.")
        boolean sharedNoise,

        @Default("noise") @Doc(StepWeights.DOC) StepWeights stepWeights)
        implements DenoisingSampler {
    public Sde {
        DenoisingSampler.check(steps, noise);
        Check.positive("final-fraction", finalFraction);
    }

    @Override
    public List<Particle> denoise(Denoising run) {
        Chain chain = run.chain();
        double[] weights = stepWeights.of(chain, 0, this::noiseAt);
        return chain.run(
                sharedNoise ? run.pathsFromSharedNoise() : run.paths(),
                0,
                steps,
                (path, step) -> new Chain.Move(chain.noisy(step, noiseAt(step)), path.seed(), weights[step]));
    }

    double noiseAt(int step) {
        return noise * (finalFraction + (1 - finalFraction) * (1 + Math.cos(Math.PI * step / (steps - 1))) / 2);
    }

    @Override
    public boolean usesRewards() {
        return false;
    }
}
