package org.waggle.flow.sampler;

import java.util.List;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.StepContext;
import org.waggle.flow.denoise.Chain;
import org.waggle.flow.denoise.Denoising;
import org.waggle.flow.denoise.Particle;

/**
 * B²-DiffuRL's sampler (arXiv:2503.11240): a group shares the first steps, then branches, and only the steps after that
 * are trained. The trained interval grows backwards over the phase, from its first share to all steps.
 */
@Doc("Diffusion: a group shares its first steps and trains the rest, whose number grows over the phase (B²-DiffuRL).")
public record Branching(
        @Default("20") @Doc(STEPS) int steps,
        @Default("1") @Doc(NOISE) double noise,

        @Default("0.7") @Doc("Share of the steps that are trained when the phase begins, in (0, 1].")
        double firstShare,

        @Default("noise") @Doc(StepWeights.DOC) StepWeights stepWeights)
        implements DenoisingSampler {
    public Branching {
        DenoisingSampler.check(steps, noise);
        Check.that(firstShare > 0 && firstShare <= 1, "first-share", firstShare, "must be in (0, 1]");
    }

    @Override
    public List<Particle> denoise(Denoising run) {
        Chain chain = run.chain();
        int branch = branch(run.step());
        double[] weights = stepWeights.of(chain, branch, step -> noise);
        return chain.run(
                run.pathsFromSharedNoise(),
                0,
                steps,
                (path, step) -> new Chain.Move(
                        chain.noisy(step, noise), step < branch ? run.shared(path) : path.seed(), weights[step]));
    }

    @Override
    public Completion completion(Denoising run, Particle path) {
        return run.completion(path, branch(run.step()));
    }

    /**
     * Returns the denoising step at which a group's paths diverge. At least two steps remain from there, since the
     * final step is not trained on.
     */
    int branch(StepContext context) {
        int first = (int) Math.max(2, Math.round(firstShare * steps));
        return steps - first - (int) ((steps - first + 1) * context.progress());
    }
}
