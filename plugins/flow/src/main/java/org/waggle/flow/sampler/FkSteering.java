package org.waggle.flow.sampler;

import java.util.Arrays;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Softmax;
import org.waggle.common.failure.Check;
import org.waggle.flow.denoise.Chain;
import org.waggle.flow.denoise.Particle;

/**
 * Feynman-Kac steering (arXiv:2501.06848): sequential Monte Carlo for p(x) exp(λ r(x)). Particles are scored on their
 * estimates of the clean sample, and resampled by their potentials. The last potential makes the product of a
 * particle's potentials exp(λ r), whichever were used before. Unlike in the authors' code, weights are carried over
 * where adaptive resampling is skipped.
 */
@Doc("Diffusion: denoises several particles for each sample, and resamples them by their rewards (FK steering).")
public record FkSteering(
        @Default("20") @Doc(STEPS) int steps,
        @Default("1") @Doc(NOISE) double noise,

        @Default("4") @Doc("Particles for each sample, >= 1.")
        int particles,

        @Default("10") @Doc("Lambda, the inverse temperature of the reward, > 0.")
        double lambda,

        @Default("4") @Doc("Steps between resamplings; 0 never resamples, which is best-of-N.")
        int every,

        @Default("difference") @Doc("Potential of a particle: the difference, max or sum of its rewards so far.")
        Potential potential,

        @Default("false") @Doc("Whether to resample only when the effective sample size is below half the particles.")
        boolean adaptive,

        @Default("true")
        @Doc("Return the best particle; false draws one by its weight, which samples the tilted distribution.")
        boolean best)
        implements DenoisingSampler {
    /** What a particle is weighted by. */
    public enum Potential {
        /** The increase of its reward. */
        DIFFERENCE,
        /** Its highest reward. */
        MAX,
        /** The sum of its rewards. */
        SUM
    }

    /** What a particle inherits: its aggregated reward, NaN before the first, and its log-potentials and log-weight. */
    private record Lineage(int index, double reward, double logPotentials, double logWeight) {}

    /** Validates the ranges. */
    public FkSteering {
        DenoisingSampler.check(steps, noise);
        Check.that(particles >= 1, "particles", particles, "must be >= 1");
        Check.that(lambda > 0 && Double.isFinite(lambda), "lambda", lambda, "must be > 0");
        Check.that(every >= 0, "every", every, "must be >= 0");
    }

    @Override
    public List<Particle> denoise(Denoising run) {
        Chain chain = run.chain();
        List<Particle> samples = run.paths();
        List<Particle> paths = samples.stream()
                .flatMap(sample -> IntStream.range(0, particles).mapToObj(i -> particle(chain, sample, i)))
                .toList();
        Lineage[] lineages = IntStream.range(0, paths.size())
                .mapToObj(i -> new Lineage(i, Double.NaN, 0, 0))
                .toArray(Lineage[]::new);
        for (int step = 0; step < steps; step++) {
            float[][] predictions = chain.predict(paths, step);
            if (every > 0 && step > 0 && step % every == 0) {
                weigh(lineages, run.rewards(run.estimates(paths, predictions, step)), potential);
                for (int i = 0; i < samples.size(); i++) {
                    resample(
                            lineages,
                            i * particles,
                            samples.get(i).seed().at("resample").at(step));
                }
            }
            Particle[] next = new Particle[paths.size()];
            for (int i = 0; i < next.length; i++) {
                Lineage from = lineages[i];
                next[i] = chain.move(
                        paths.get(i).at(paths.get(from.index()).latent()),
                        predictions[from.index()],
                        step,
                        chain.untrained(noise));
                lineages[i] = new Lineage(i, from.reward(), from.logPotentials(), from.logWeight());
            }
            paths = List.of(next);
        }
        return chosen(samples, paths, lineages, run.rewards(paths));
    }

    private static Particle particle(Chain chain, Particle sample, int index) {
        Seed seed = sample.seed().at("particle").at(index);
        return index == 0 ? sample : sample.with(seed).at(chain.initial(seed));
    }

    private void weigh(Lineage[] lineages, double[] rewards, Potential kind) {
        for (int i = 0; i < lineages.length; i++) {
            Lineage old = lineages[i];
            double reward = Double.isNaN(old.reward())
                    ? rewards[i]
                    : switch (kind) {
                        case DIFFERENCE -> rewards[i];
                        case MAX -> Math.max(old.reward(), rewards[i]);
                        case SUM -> old.reward() + rewards[i];
                    };
            double log = lambda * reward - (kind == Potential.DIFFERENCE ? old.logPotentials() : 0);
            lineages[i] = new Lineage(i, reward, old.logPotentials() + log, old.logWeight() + log);
        }
    }

    private void resample(Lineage[] lineages, int first, Seed seed) {
        Lineage[] own = Arrays.copyOfRange(lineages, first, first + particles);
        double[] weights = weights(own);
        double effective = Math.pow(DoubleStream.of(weights).sum(), 2)
                / DoubleStream.of(weights).map(weight -> weight * weight).sum();
        if (!adaptive || effective < particles / 2.0) {
            for (int i = 0; i < particles; i++) {
                Lineage ancestor = own[seed.at(i).among(weights)];
                lineages[first + i] = new Lineage(ancestor.index(), ancestor.reward(), ancestor.logPotentials(), 0);
            }
        }
    }

    private List<Particle> chosen(List<Particle> samples, List<Particle> paths, Lineage[] lineages, double[] rewards) {
        weigh(lineages, rewards, Potential.DIFFERENCE);
        return IntStream.range(0, samples.size())
                .mapToObj(i -> {
                    int first = i * particles;
                    int index = best
                            ? Softmax.argmax(Arrays.copyOfRange(rewards, first, first + particles))
                            : samples.get(i)
                                    .seed()
                                    .at("choice")
                                    .among(weights(Arrays.copyOfRange(lineages, first, first + particles)));
                    return paths.get(first + index);
                })
                .toList();
    }

    private static double[] weights(Lineage[] lineages) {
        return Softmax.weights(
                Stream.of(lineages).mapToDouble(Lineage::logWeight).toArray());
    }

    @Override
    public boolean usesRewards() {
        return true;
    }
}
