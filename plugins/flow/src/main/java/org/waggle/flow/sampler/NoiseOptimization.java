package org.waggle.flow.sampler;

import java.util.List;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.flow.denoise.Chain;
import org.waggle.flow.denoise.Denoising;
import org.waggle.flow.denoise.Particle;
import org.waggle.flow.schedule.Transition;
import org.waggle.flow.schedule.Vectors;

/**
 * Reward-based noise optimization (ReNO, arXiv:2406.04312): gradient ascent on the initial noise ε of a deterministic
 * sampler, by SGD with Nesterov momentum 0.9 on
 *
 * <pre>r(G(ε)) - regularization × (‖ε‖² / 2 - (d - 1) log ‖ε‖)</pre>
 *
 * The iterate with the highest reward is returned. The paper uses one-step models; with more steps, the gradient goes
 * through each in turn, so its activations are those of one.
 */
@Doc("Diffusion: optimizes the initial noise by the gradient of differentiable rewards (ReNO).")
public record NoiseOptimization(
        @Default("1") @Doc("Number of deterministic denoising steps, >= 1; 1 suits distilled models.")
        int steps,

        @Default("50") @Doc("Images generated for each sample, >= 1.")
        int iterations,

        @Default("5") @Doc("Learning rate, > 0.") double learningRate,

        @Default("0.1") @Doc("Maximum norm of the gradient, > 0.")
        double clip,

        @Default("0.01") @Doc("Weight of the term that keeps the noise's norm typical, >= 0.")
        double regularization)
        implements DenoisingSampler {
    private static final double MOMENTUM = 0.9;

    public NoiseOptimization {
        Check.that(steps >= 1, "steps", steps, "must be >= 1");
        Check.that(iterations >= 1, "iterations", iterations, "must be >= 1");
        Check.positive("learning-rate", learningRate);
        Check.that(clip > 0, "clip", clip, "must be > 0");
        Check.nonNegative("regularization", regularization);
    }

    @Override
    public List<Particle> denoise(Denoising run) {
        return run.paths().stream().map(path -> optimized(run, path)).toList();
    }

    private Particle optimized(Denoising run, Particle start) {
        Chain chain = run.chain();
        float[] noise = start.latent();
        float[] velocity = new float[noise.length];
        Particle best = start;
        double highest = Double.NEGATIVE_INFINITY;
        for (int iteration = 1; iteration <= iterations; iteration++) {
            Particle[] states = new Particle[steps + 1];
            float[][] predictions = new float[steps][];
            states[0] = start.at(noise);
            for (int step = 0; step < steps; step++) {
                predictions[step] = chain.predict(List.of(states[step]), step)[0];
                states[step + 1] = chain.move(states[step], predictions[step], step, chain.untrained(0));
            }
            double reward = run.rewards(List.of(states[steps]))[0];
            best = reward > highest ? states[steps] : best;
            highest = Math.max(highest, reward);
            if (iteration < iterations) {
                float[] gradient = regularized(noiseGradient(run, states, predictions), noise);
                velocity = Vectors.sum(MOMENTUM, velocity, 1, gradient);
                noise = Vectors.sum(1, noise, learningRate, Vectors.sum(1, gradient, MOMENTUM, velocity));
            }
        }
        return best;
    }

    private float[] noiseGradient(Denoising run, Particle[] states, float[][] predictions) {
        float[] gradient = run.rewardGradient(states[steps]);
        for (int step = steps - 1; step >= 0; step--) {
            Transition transition = run.chain().noisy(step, 0);
            float[] latent = states[step].latent();
            float[] through = run.latentGradient(
                    states[step], step, transition.predictionGradient(latent, predictions[step], gradient));
            gradient = Vectors.sum(1, through, 1, transition.latentGradient(latent, predictions[step], gradient));
        }
        return gradient;
    }

    /**
     * Adds the regularizer's gradient to the reward's, and clips the norm of the sum. Returns zeros if that norm is not
     * finite.
     */
    private float[] regularized(float[] gradient, float[] noise) {
        double pull = regularization * (1 - (noise.length - 1) / Math.max(1e-12, Vectors.dot(noise, noise)));
        float[] total = Vectors.sum(1, gradient, -pull, noise);
        double norm = Math.sqrt(Vectors.dot(total, total));
        return Vectors.of(total.length, i -> Double.isFinite(norm) ? total[i] * Math.min(1, clip / norm) : 0);
    }
}
