package org.waggle.flow.schedule;

import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.architecture.ConfigNode;

/**
 * Rectified flow, as diffusers' {@code FlowMatchEulerDiscreteScheduler}: x = (1 - σ) clean + σ ε, and the denoiser
 * predicts v = ε - clean. With noise a, a step of length Δ &lt; 0 is that of Flow-GRPO (arXiv:2505.05470, equation 9):
 *
 * <pre>
 * s    = a √(σ / (1 - σ))
 * mean = x + (v + s² / (2σ) (x + (1 - σ) v)) Δ,    std = s √(-Δ)
 * </pre>
 *
 * At σ = 1, the next level's σ stands in the denominator of s.
 *
 * @param shift moves the levels towards noise
 */
public record FlowScheduler(int trainSteps, double shift) implements Scheduler {
    /** Reads {@code scheduler_config.json}. */
    public static FlowScheduler of(ConfigNode config) {
        config.require("_class_name", "FlowMatchEulerDiscreteScheduler");
        config.requireUnset(
                "use_dynamic_shifting",
                "invert_sigmas",
                "shift_terminal",
                "stochastic_sampling",
                "use_karras_sigmas",
                "use_exponential_sigmas",
                "use_beta_sigmas");
        if (config.number("shift", 1) <= 0) {
            throw config.invalid("shift", "> 0");
        }
        return new FlowScheduler(config.size("num_train_timesteps", 1000), config.number("shift", 1));
    }

    /** Returns the noise levels. As in diffusers, the smallest nonzero σ is shifted twice. */
    @Override
    public List<Level> levels(int steps) {
        double span = 1 - shifted(1.0 / trainSteps);
        return IntStream.rangeClosed(0, steps)
                .mapToObj(i -> at(i == steps ? 0 : shifted(1 - span * i / Math.max(1, steps - 1))))
                .toList();
    }

    @Override
    public int maxSteps() {
        return trainSteps;
    }

    @Override
    public Level level(double uniform) {
        return at(shifted(uniform));
    }

    @Override
    public Transition step(Level from, Level to, double noise) {
        double sigma = from.noise();
        double delta = to.noise() - sigma;
        double variance = noise * noise * sigma / (sigma < 1 ? 1 - sigma : 1 - to.noise());
        double drift = variance / (2 * sigma) * delta;
        return Transition.linear(new Affine(1 + drift, delta + drift * (1 - sigma)), Math.sqrt(-variance * delta));
    }

    @Override
    public Transition clean(Level at) {
        return Transition.linear(new Affine(1, -at.noise()), 0);
    }

    @Override
    public float[] target(Level at, float[] clean, float[] epsilon) {
        return Vectors.sum(1, epsilon, -1, clean);
    }

    private double shifted(double sigma) {
        return sigma >= 1 ? 1 : shift * sigma / (1 + (shift - 1) * sigma);
    }

    private Level at(double sigma) {
        return new Level(sigma * trainSteps, 1 - sigma, sigma);
    }
}
