package org.waggle.flow.denoise;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Origin;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.Sampler.Request;
import org.waggle.common.spi.Sampler.Rollout;
import org.waggle.common.spi.StepContext;
import org.waggle.flow.image.Image;
import org.waggle.flow.image.ImageSources;
import org.waggle.flow.reward.DifferentiableReward;
import org.waggle.flow.schedule.Vectors;

/**
 * A rollout of a diffusion policy. It provides the operations that all diffusion samplers need: creating denoising
 * paths, scoring them and counting their cost.
 */
public final class Denoising {
    private final Rollout rollout;
    private final DenoisingSession session;
    private final Chain chain;

    /** Validates that the rollout's policy is a diffusion model. */
    public Denoising(Rollout rollout, int steps) {
        if (!(rollout.generator() instanceof DenoisingSession denoising)) {
            throw RunException.input("Invalid sampler: it needs a diffusion model");
        }
        this.rollout = rollout;
        this.session = denoising;
        this.chain = new Chain(session, steps, this::evaluated);
    }

    private void evaluated(int request) {
        rollout.spent(request, "denoiser_calls", 1);
    }

    /** Returns the chain of denoising steps. */
    public Chain chain() {
        return chain;
    }

    /** Returns the training step. */
    public StepContext step() {
        return rollout.step();
    }

    /** Returns the request that a path is for. */
    public Request request(Particle path) {
        return rollout.requests().get(path.request());
    }

    /** Returns a path for each requested sample, with the noise that the plain sampler would use. */
    public List<Particle> paths() {
        List<Particle> paths = new ArrayList<>();
        for (int index = 0; index < rollout.requests().size(); index++) {
            Request request = rollout.requests().get(index);
            for (int sample = request.firstSample(); sample < request.firstSample() + request.samples(); sample++) {
                Seed seed = request.seed().at(sample);
                paths.add(new Particle(index, sample, request.prompt(), seed, chain.initial(seed), List.of()));
            }
        }
        return paths;
    }

    /**
     * Returns a latent of the image that a path's problem has.
     *
     * @param user the sampler that needs the image, for the error message
     */
    public float[] ownLatent(Particle path, String user, Seed seed) {
        return session.codec().encode(ImageSources.of(request(path).problem(), user), seed);
    }

    /** Returns the seed of the noise that all denoising paths in this path's group share. */
    public Seed shared(Particle path) {
        return request(path).seed().at("shared");
    }

    /** Returns {@link #paths} that start from their group's initial noise. */
    public List<Particle> pathsFromSharedNoise() {
        return paths().stream()
                .map(path -> path.at(chain.initial(shared(path))))
                .toList();
    }

    /**
     * Returns the completion of a finished denoising path, and records that the path branched off from the rest of its
     * group at step {@code branch}.
     */
    public Completion completion(Particle path, int branch) {
        return chain.completion(path)
                .as(path.sample(), new Origin(-1, branch, request(path).round()));
    }

    /**
     * Returns the paths with each latent replaced by its estimated clean sample, given the denoiser's predictions at
     * {@code step}.
     */
    public List<Particle> estimates(List<Particle> paths, float[][] predictions, int step) {
        return chain.move(paths, predictions, step, (path, any) -> new Chain.Move(chain.clean(step), path.seed(), 0));
    }

    /** Returns the rewards of clean latents, [paths], with one call for each request. */
    public double[] rewards(List<Particle> paths) {
        double[] rewards = new double[paths.size()];
        groups(paths, Particle::request).forEach((request, indices) -> {
            List<Completion> candidates = IntStream.range(0, indices.size())
                    .mapToObj(i -> chain.completion(paths.get(indices.get(i))).as(i, Origin.PROMPT))
                    .toList();
            double[] scores = rollout.score(request, candidates);
            IntStream.range(0, scores.length).forEach(i -> rewards[indices.get(i)] = scores[i]);
        });
        return rewards;
    }

    /** Returns the gradient of the composed reward with respect to a path's clean latent. */
    public float[] rewardGradient(Particle path) {
        Image image = session.codec().decode(path.latent());
        float[] sum = new float[image.values().length];
        for (Sampler.WeightedReward channel : rollout.rewards()) {
            if (!(channel.reward() instanceof DifferentiableReward reward)) {
                throw RunException.input(
                        "Invalid rewards.%s: it has no gradient (the sampler needs one; docs/guides/diffusion.md lists such"
                                + " rewards)",
                        channel.name());
            }
            sum = Vectors.sum(
                    1,
                    sum,
                    channel.weight(),
                    reward.gradient(request(path).problem(), image, path.seed().at(channel.name())));
        }
        rollout.spent(path.request(), "reward_gradients", 1);
        return session.codec().latentGradient(path.latent(), sum);
    }

    /** Backpropagates a gradient from the denoiser's prediction at {@code step} to the path's input latent. */
    public float[] latentGradient(Particle path, int step, float[] gradient) {
        rollout.spent(path.request(), "denoiser_gradients", 1);
        return session.denoiser().latentGradients(List.of(chain.query(path, step)), new float[][] {gradient})[0];
    }

    /** Groups the indices of the paths by key. Keys are in order of first occurrence. */
    public static <K> Map<K, List<Integer>> groups(List<Particle> paths, Function<Particle, K> key) {
        return IntStream.range(0, paths.size())
                .boxed()
                .collect(Collectors.groupingBy(i -> key.apply(paths.get(i)), LinkedHashMap::new, Collectors.toList()));
    }
}
