package org.waggle.flow.sampler;

import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.flow.denoise.Chain;
import org.waggle.flow.denoise.DenoiserInput;
import org.waggle.flow.denoise.Denoising;
import org.waggle.flow.denoise.Particle;
import org.waggle.flow.denoise.Term;

/**
 * InstructVideo's reward fine-tuning as editing (arXiv:2312.12490): the problem's own clip is noised part of the way
 * and denoised deterministically. Only the last step is trained, by a token whose gradient is that of the reward. That
 * holds for the weights that sampled, so a training step must make one update.
 *
 * <p>The last step jumps to the estimate of the clean sample from two levels before the end, since the final level has
 * almost no noise and its prediction almost no effect.
 */
@Doc("Diffusion: noises the problem's own image or clip, denoises it, and backpropagates the reward through the"
        + " last step.")
public record Editing(
        @Default("20") @Doc(STEPS) int steps,

        @Default("0.6") @Doc("Share of the steps that are run, in (0, 1].")
        double strength)
        implements DenoisingSampler {
    public Editing {
        DenoisingSampler.check(steps, 1);
        Check.that(strength > 0 && strength <= 1, "strength", strength, "must be in (0, 1]");
    }

    @Override
    public List<Particle> denoise(Denoising run) {
        Chain chain = run.chain();
        int last = steps - 2;
        int start = Math.min(last, steps - (int) Math.round(strength * steps));
        List<Particle> noised = run.paths().stream()
                .map(path -> {
                    float[] own = run.ownLatent(
                            path, "the sampler editing", path.seed().at("latent"));
                    return path.at(chain.level(start).noised(own, path.latent()));
                })
                .toList();
        List<Particle> paths = chain.run(noised, start, last, chain.untrained(0));
        float[][] predictions = chain.predict(paths, last);
        List<Particle> clean = run.estimates(paths, predictions, last);
        return IntStream.range(0, paths.size())
                .mapToObj(i -> {
                    DenoiserInput query = chain.query(paths.get(i), last);
                    float[] gradient = run.rewardGradient(clean.get(i));
                    Term term = new Term(last, query, chain.clean(last), Term.Kind.LINEAR, gradient, 1);
                    return clean.get(i).trainedOn(term, predictions[i]);
                })
                .toList();
    }
}
