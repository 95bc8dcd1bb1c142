package org.waggle.search.sampler;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Generator;
import org.waggle.common.spi.Sampler.Rollout;
import org.waggle.search.branch.Branch;
import org.waggle.search.branch.Branches;
import org.waggle.search.branch.Search;
import org.waggle.search.branch.SearchBatch;

/**
 * Feynman-Kac steering (arXiv:2501.06848): sequential Monte Carlo for p(x) exp(λ r(x)). Particles of a language model
 * are scored on their text so far, and those of a diffusion model on their estimates of the clean sample.
 * {@link ParticleWeights} resamples both.
 */
@Doc("Samples several particles for each completion, and resamples them by their rewards along the way (FK"
        + " steering). Also for diffusion models.")
public record FkSteering(
        @Default("4") @Doc("Particles for each sample, >= 1.")
        int particles,

        @Default("10") @Doc("Lambda, the inverse temperature of the reward, > 0.")
        double lambda,

        @Default("4") @Doc("Tokens or denoising steps between resamplings; 0 never resamples, which is best-of-N.")
        int every,

        @Default("difference") @Doc("Potential of a particle: the difference, max or sum of its rewards so far.")
        Potential potential,

        @Default("false") @Doc("Whether to resample only when the effective sample size is below half the particles.")
        boolean adaptive,

        @Default("true")
        @Doc("Return the best particle; false draws one by its weight, which samples the tilted distribution.")
        boolean best,

        String channel,
        @Default("{}") @Doc(SETTINGS) SamplingSettings settings)
        implements RewardGuidedSampler {
    /** The potential function that weights a particle. */
    public enum Potential {
        /** The increase of the particle's reward. */
        DIFFERENCE,
        /** The particle's highest reward. */
        MAX,
        /** The sum of the particle's rewards. */
        SUM
    }

    /** A {@link Generator} of a non-text model, such as a diffusion model, that advances the particles itself. */
    public interface Steerable {
        /** Generates all of a rollout's requested samples with Feynman-Kac steering. */
        void steer(Rollout rollout, FkSteering steering);
    }

    public FkSteering {
        Check.that(particles >= 1, "particles", particles, "must be >= 1");
        Check.positive("lambda", lambda);
        Check.that(every >= 0, "every", every, "must be >= 0");
        GuidedSampler.requireVariety(settings, particles);
    }

    @Override
    public void sample(Rollout rollout) {
        if (rollout.generator() instanceof Steerable model) {
            model.steer(rollout, this);
        } else {
            new SearchBatch(rollout, settings).runForEachSample(particles, this::search);
        }
    }

    private Search search(Branches branches, int sample) {
        ParticleWeights weights =
                new ParticleWeights(this, branches.request().seed().at(sample));
        return () -> {
            int length = branches.all().stream().mapToInt(Branch::length).max().orElseThrow();
            if (length > 0 && !branches.areFinished()) {
                branches.fork(weights.resample(branches.score(branches.all()), length));
            }
            if (branches.areFinished()) {
                int chosen = particles == 1 ? 0 : weights.choose(branches.score(branches.all()));
                branches.finish(sample, branches.get(chosen).completion());
            } else {
                extend(branches, sample);
            }
        };
    }

    private void extend(Branches branches, int sample) {
        boolean resamples = every > 0 && particles > 1;
        for (int i = 0; i < particles; i++) {
            branches.get(i)
                    .sample(settings, branches.seed(sample, i), branch -> resamples && branch.length() % every == 0);
        }
    }

    @Override
    public int slotsNeeded() {
        return particles;
    }

    @Override
    public boolean supports(String mediaType) {
        return true;
    }
}
