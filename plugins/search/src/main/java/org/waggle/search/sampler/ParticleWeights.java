package org.waggle.search.sampler;

import java.util.Collections;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Softmax;

/**
 * The weights of one sample's particles in {@link FkSteering}. The last potential makes the product of a particle's
 * potentials exp(λ r), whichever were used before. Weights carry over where adaptive resampling is skipped.
 */
public final class ParticleWeights {
    private final FkSteering steering;
    private final Seed seed;
    private List<Lineage> lineages;

    /**
     * The state that a particle inherits from its ancestor: the aggregated reward (NaN until first scored), the sum of
     * log-potentials, and the log-weight.
     */
    private record Lineage(double reward, double logPotentials, double logWeight) {}

    /** Creates equal weights for all particles; {@code seed} is the seed of the sample being generated. */
    public ParticleWeights(FkSteering steering, Seed seed) {
        this.steering = steering;
        this.seed = seed;
        this.lineages = Collections.nCopies(steering.particles(), new Lineage(Double.NaN, 0, 0));
    }

    /** Weighs the particles by their rewards at a step, [particles], and returns each new particle's ancestor. */
    public int[] resample(double[] rewards, int step) {
        double[] weights = weigh(rewards, steering.potential());
        double effective = Math.pow(DoubleStream.of(weights).sum(), 2)
                / DoubleStream.of(weights).map(weight -> weight * weight).sum();
        if (steering.adaptive() && effective >= weights.length / 2.0) {
            return IntStream.range(0, weights.length).toArray();
        }
        int[] ancestors = IntStream.range(0, weights.length)
                .map(i -> seed.at("resample").at(step).at(i).among(weights))
                .toArray();
        lineages = IntStream.of(ancestors)
                .mapToObj(lineages::get)
                .map(old -> new Lineage(old.reward(), old.logPotentials(), 0))
                .toList();
        return ancestors;
    }

    /** Returns the particle to keep, given the final rewards. */
    public int choose(double[] rewards) {
        return steering.best()
                ? Softmax.argmax(rewards)
                : seed.at("choice").among(weigh(rewards, FkSteering.Potential.DIFFERENCE));
    }

    private double[] weigh(double[] rewards, FkSteering.Potential kind) {
        lineages = IntStream.range(0, rewards.length)
                .mapToObj(i -> weighed(lineages.get(i), rewards[i], kind))
                .toList();
        return Softmax.weights(lineages.stream().mapToDouble(Lineage::logWeight).toArray());
    }

    private Lineage weighed(Lineage old, double now, FkSteering.Potential kind) {
        double reward = Double.isNaN(old.reward())
                ? now
                : switch (kind) {
                    case DIFFERENCE -> now;
                    case MAX -> Math.max(old.reward(), now);
                    case SUM -> old.reward() + now;
                };
        double log = steering.lambda() * reward - (kind == FkSteering.Potential.DIFFERENCE ? old.logPotentials() : 0);
        return new Lineage(reward, old.logPotentials() + log, old.logWeight() + log);
    }
}
