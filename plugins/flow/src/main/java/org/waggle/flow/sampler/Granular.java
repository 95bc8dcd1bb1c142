package org.waggle.flow.sampler;

import java.util.List;
import java.util.stream.Collectors;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Sampler.Rollout;
import org.waggle.flow.denoise.Chain;
import org.waggle.flow.denoise.Denoising;
import org.waggle.flow.denoise.Particle;

/**
 * G²RPO's sampler (arXiv:2510.01982). A group follows one deterministic path; sample i leaves it by a single stochastic
 * step, at step i mod branches, and is then finished deterministically. It is also finished with each coarser stride,
 * and those rewards are stored for {@code granular} advantages.
 */
@Doc("Diffusion: perturbs one step of a shared deterministic path, and scores it at several step sizes (G²RPO).")
public record Granular(
        @Default("16") @Doc(STEPS) int steps,
        @Default("0.7") @Doc(NOISE) double noise,

        @Default("8")
        @Doc("Number of first steps that are perturbed, fewer than steps. A group needs at least two samples for each.")
        int branches,

        @Default("[2]") @Doc("Strides of the coarser continuations that are scored too, each >= 2.")
        List<Integer> strides)
        implements DenoisingSampler {
    /** Name in {@code extra} of the rewards of the coarser continuations, separated by commas. */
    public static final String COARSE_REWARDS = "coarse_rewards";

    public Granular {
        DenoisingSampler.check(steps, noise);
        Check.that(branches >= 1 && branches < steps, "branches", branches, "must be >= 1 and less than steps");
        Check.that(strides.stream().allMatch(stride -> stride >= 2), "strides", strides, "must each be >= 2");
        strides = List.copyOf(strides);
    }

    @Override
    public void sample(Rollout rollout) {
        Denoising run = new Denoising(rollout, steps);
        List<Particle> paths = denoise(run);
        List<double[]> coarse = strides.stream()
                .map(stride -> run.rewards(coarse(run, paths, stride)))
                .toList();
        for (int i = 0; i < paths.size(); i++) {
            int index = i;
            String rewards =
                    coarse.stream().map(each -> Double.toString(each[index])).collect(Collectors.joining(","));
            rollout.finished(
                    paths.get(i).request(),
                    run.completion(paths.get(i), branch(paths.get(i))).with(COARSE_REWARDS, rewards));
        }
    }

    @Override
    public List<Particle> denoise(Denoising run) {
        List<Particle> paths = run.pathsFromSharedNoise();
        int size = run.request(paths.get(0)).samples();
        if (size < 2 * branches) {
            throw RunException.input(
                    "Invalid allocator: groups of %d (must be >= %d, two for each of the sampler's branches)",
                    size, 2 * branches);
        }
        Chain chain = run.chain();
        return chain.run(
                paths,
                0,
                steps,
                (path, step) -> new Chain.Move(chain.noisy(step, step == branch(path) ? noise : 0), path.seed(), 1));
    }

    /** Denoises each path again from just after its stochastic step, in deterministic jumps of {@code stride} steps. */
    private List<Particle> coarse(Denoising run, List<Particle> paths, int stride) {
        Chain chain = run.chain();
        Particle[] finished = new Particle[paths.size()];
        Denoising.groups(paths, this::branch).forEach((branch, indices) -> {
            List<Particle> current = indices.stream()
                    .map(paths::get)
                    .map(path -> path.at(path.steps().get(0).term().target()))
                    .toList();
            for (int step = branch + 1; step < steps; step += stride) {
                current = chain.run(
                        current,
                        step,
                        step + 1,
                        (path, from) ->
                                new Chain.Move(chain.jump(from, Math.min(steps, from + stride)), path.seed(), 0));
            }
            for (int i = 0; i < indices.size(); i++) {
                finished[indices.get(i)] = current.get(i);
            }
        });
        return List.of(finished);
    }

    private int branch(Particle path) {
        return path.sample() % branches;
    }
}
