package org.waggle.flow.denoise;

import java.util.ArrayList;
import java.util.List;
import org.waggle.common.data.Seed;

/**
 * One latent being denoised into a sample.
 *
 * @param request index of its request
 * @param sample index within its group
 * @param seed step k samples its noise from {@code seed.at(k)}
 * @param steps the trained steps so far
 */
public record Particle(int request, int sample, int[] prompt, Seed seed, float[] latent, List<Step> steps) {
    /** A trained token with its log-probability under the sampling policy. */
    public record Step(Term term, double logp) {}

    /** Returns a copy with a different seed for the remaining steps. */
    public Particle with(Seed other) {
        return new Particle(request, sample, prompt, other, latent, steps);
    }

    /** Returns a copy with a different latent. */
    public Particle at(float[] other) {
        return new Particle(request, sample, prompt, seed, other, steps);
    }

    /** Returns a copy with one more trained step, whose log-probability is computed from the model's prediction. */
    public Particle trainedOn(Term term, float[] prediction) {
        List<Step> more = new ArrayList<>(steps);
        more.add(new Step(term, term.logp(term.mean(prediction))));
        return new Particle(request, sample, prompt, seed, latent, more);
    }
}
