package org.waggle.flow.sampler;

import java.util.List;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Moments;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Softmax;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.StepContext;
import org.waggle.flow.denoise.Chain;
import org.waggle.flow.denoise.Denoising;
import org.waggle.flow.denoise.Particle;
import org.waggle.flow.denoise.Term;

/**
 * Dynamic-TreeRPO's sampler (arXiv:2509.23352). Each 2^depth samples are the leaves of a binary tree, which branches in
 * a sliding window of stochastic steps; all other steps are deterministic. The noise at depth k is noise × (1 + growth
 * × k / depth). For each depth, an auxiliary token regresses a node's prediction on that of the best leaf's node, with
 * the weight clip((best reward - mean reward below the node) / std, 0, 1).
 *
 * <p>The paper's formulas were not available: these are a reading of its abstract and reviews, with MixGRPO's window.
 */
@Doc("Diffusion: samples are the leaves of a binary tree of noise, on a sliding window of steps (Dynamic-TreeRPO).")
public record NoiseTree(
        @Default("25") @Doc(STEPS) int steps,
        @Default("0.7") @Doc(NOISE) double noise,

        @Default("4")
        @Doc("Stochastic steps, in [1, 10] and fewer than steps. The group size should be a multiple of 2^depth.")
        int depth,

        @Default("0.5") @Doc("Relative increase of the noise over the window, >= 0.")
        double growth,

        @Default("25") @Doc("Training steps after which the window moves on by one step, >= 1. It wraps around.")
        int slideEvery)
        implements DenoisingSampler {
    private static final int MAX_DEPTH = 10;

    public NoiseTree {
        DenoisingSampler.check(steps, noise);
        Check.that(
                depth >= 1 && depth <= MAX_DEPTH && depth < steps,
                "depth",
                depth,
                "must be in [1, 10] and less than steps");
        Check.nonNegative("growth", growth);
        Check.that(slideEvery >= 1, "slide-every", slideEvery, "must be >= 1");
    }

    @Override
    public List<Particle> denoise(Denoising run) {
        Chain chain = run.chain();
        int start = start(run.step());
        List<Particle> paths = chain.run(run.pathsFromSharedNoise(), 0, start, chain.untrained(0));
        float[][][] predictions = new float[depth][][];
        for (int k = 0; k < depth; k++) {
            int level = k;
            predictions[k] = chain.predict(paths, start + k);
            paths = chain.move(
                    paths,
                    predictions[k],
                    start + k,
                    (path, step) -> new Chain.Move(
                            chain.noisy(step, noise * (1 + growth * level / depth)),
                            run.shared(path).at(node(path, level + 1)),
                            1));
        }
        List<Particle> leaves = chain.run(paths, start + depth, steps, chain.untrained(0));
        double[] rewards = run.rewards(leaves);
        return Denoising.groups(leaves, leaf -> List.of(leaf.request(), node(leaf, 0))).values().stream()
                .flatMap(tree -> tree.stream().map(leaf -> withTargets(leaf, tree, leaves, rewards, predictions)))
                .toList();
    }

    private Particle withTargets(
            int leaf, List<Integer> tree, List<Particle> leaves, double[] rewards, float[][][] predictions) {
        double[] own = tree.stream().mapToDouble(i -> rewards[i]).toArray();
        int best = tree.get(Softmax.argmax(own));
        Particle path = leaves.get(leaf);
        for (int k = 0; k < depth; k++) {
            int level = k;
            int node = node(path, level);
            double below = tree.stream()
                    .filter(i -> node(leaves.get(i), level) == node)
                    .mapToDouble(i -> rewards[i])
                    .average()
                    .orElseThrow();
            double weight = Math.min(
                    1, Math.max(0, (rewards[best] - below) / (Moments.of(own).deviation() + 1e-8)));
            Term target = Term.regression(steps + k, path.steps().get(k).term().query(), predictions[k][best], weight);
            path = path.trainedOn(target, predictions[k][leaf]);
        }
        return path;
    }

    /** Returns the index, within the group, of a leaf's ancestor at tree depth {@code branchings}. */
    private int node(Particle leaf, int branchings) {
        return leaf.sample() >> (depth - branchings);
    }

    private int start(StepContext context) {
        return (context.step() - 1) / slideEvery % (steps - depth);
    }

    @Override
    public Completion completion(Denoising run, Particle path) {
        return run.completion(path, start(run.step()));
    }

    @Override
    public SamplingSettings settings() {
        return new SamplingSettings(1, 0, 1, 0, steps + depth);
    }
}
