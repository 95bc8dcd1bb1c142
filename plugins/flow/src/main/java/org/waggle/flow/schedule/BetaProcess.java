package org.waggle.flow.schedule;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.Serializable;
import java.util.List;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.failure.RunException;

/**
 * The variance-preserving process of DDPM (arXiv:2006.11239), x = √ᾱ clean + √(1 - ᾱ) ε, and what a denoiser predicts
 * of it. All solvers of one model share it.
 */
final class BetaProcess implements Serializable {
    /** The level of a clean sample. */
    static final Level CLEAN = new Level(-1, 1, 0);

    private static final String TRAINED = "trained_betas";
    private static final List<String> DDIM_SCHEDULES = List.of("linear", "scaled_linear", "squaredcos_cap_v2");

    private final double[] alphas;
    private final String prediction;

    /** Reads {@code scheduler_config.json}, with a class's defaults for the keys that it lacks. */
    BetaProcess(ConfigNode config, SchedulerClass type) {
        config.requireUnset("thresholding");
        this.prediction = config.oneOf("prediction_type", "epsilon", "v_prediction", "sample");
        double[] betas = config.has(TRAINED) ? trained(config) : scheduled(config, type);
        this.alphas = new double[betas.length];
        for (int t = 0; t < betas.length; t++) {
            // Rounded as in diffusers, since 1 - ᾱ of the first timesteps has few significant digits.
            alphas[t] = (t == 0 ? 1 : alphas[t - 1]) * (1 - (float) betas[t]);
        }
        if (config.flag("rescale_betas_zero_snr", false)) {
            rescale(alphas);
        }
    }

    /** Writes out a solver's betas as DDIM reads them, since DDIM has other defaults and fewer schedules. */
    static void restateForDdim(ConfigNode config, SchedulerClass solver) {
        // These select another process.
        config.requireUnset("use_flow_sigmas");
        if (solver.name().equals("EulerDiscreteScheduler")
                && config.text("prediction_type", "").equals("v_prediction")) {
            config.require("timestep_type", "discrete");
        }
        ObjectNode own = (ObjectNode) config.node();
        own.put("beta_start", config.number("beta_start", solver.betaStart()))
                .put("beta_end", config.number("beta_end", solver.betaEnd()));
        if (!config.has(TRAINED) && !DDIM_SCHEDULES.contains(config.text("beta_schedule", solver.betaSchedule()))) {
            DoubleStream.of(scheduled(config, solver)).forEach(own.putArray(TRAINED)::add);
        }
    }

    private static double[] trained(ConfigNode config) {
        List<Double> betas = config.numbers(TRAINED);
        int steps = config.size("num_train_timesteps", 1000);
        if (betas.size() != steps || betas.stream().anyMatch(beta -> !(beta > 0 && beta <= 1))) {
            throw RunException.input(
                    "Cannot read %s: %s has %d values (must be num_train_timesteps = %d values in (0, 1])",
                    config.where(), TRAINED, betas.size(), steps);
        }
        return betas.stream().mapToDouble(Double::doubleValue).toArray();
    }

    private static double[] scheduled(ConfigNode config, SchedulerClass type) {
        int steps = config.size("num_train_timesteps", 1000);
        double first = config.number("beta_start", type.betaStart());
        double last = config.number("beta_end", type.betaEnd());
        String schedule = config.oneOf(
                "beta_schedule",
                type.betaSchedule(),
                "linear",
                "scaled_linear",
                "squaredcos_cap_v2",
                "sigmoid",
                "laplace",
                "exp");
        return switch (schedule) {
            case "linear" -> spaced(steps, share -> first + share * (last - first));
            case "scaled_linear" ->
                spaced(steps, share -> Math.pow(Math.sqrt(first) + share * (Math.sqrt(last) - Math.sqrt(first)), 2));
            case "sigmoid" -> spaced(steps, share -> first + (last - first) / (1 + Math.exp(6 - 12 * share)));
            case "laplace" -> decaying(steps, BetaProcess::laplace);
            case "exp" -> decaying(steps, share -> Math.exp(-12 * share));
            default -> decaying(steps, share -> Math.pow(Math.cos((share + 0.008) / 1.008 * Math.PI / 2), 2));
        };
    }

    private static double[] spaced(int steps, DoubleUnaryOperator beta) {
        return IntStream.range(0, steps)
                .mapToDouble(t -> beta.applyAsDouble(t / Math.max(1, steps - 1.0)))
                .toArray();
    }

    /** Returns the beta schedule whose cumulative product ᾱ follows {@code alpha}, a function of time in [0, 1]. */
    private static double[] decaying(int steps, DoubleUnaryOperator alpha) {
        return IntStream.range(0, steps)
                .mapToDouble(t -> Math.min(
                        0.999, 1 - alpha.applyAsDouble((t + 1.0) / steps) / alpha.applyAsDouble((double) t / steps)))
                .toArray();
    }

    /**
     * Returns ᾱ of the Laplace schedule, whose log signal-to-noise ratio is a quantile of a Laplace distribution
     * (arXiv:2407.03297).
     */
    private static double laplace(double share) {
        double ratio = Math.pow(1 - 2 * Math.abs(0.5 - share) + 1e-6, share <= 0.5 ? -0.5 : 0.5);
        return Math.sqrt(ratio / (1 + ratio));
    }

    /** Shifts and scales √ᾱ, so that its first value is unchanged and its last is 0 (arXiv:2305.08891, algorithm 1). */
    private static void rescale(double[] alphas) {
        double first = Math.sqrt(alphas[0]);
        double last = Math.sqrt(alphas[alphas.length - 1]);
        for (int t = 0; t < alphas.length; t++) {
            alphas[t] = Math.pow((Math.sqrt(alphas[t]) - last) * first / (first - last), 2);
        }
        alphas[alphas.length - 1] = 0;
    }

    int timesteps() {
        return alphas.length;
    }

    Level at(int timestep) {
        double alpha = (float) alphas[timestep];
        return new Level(timestep, Math.sqrt(alpha), Math.sqrt(1 - alpha));
    }

    /**
     * Rejects an ε-predicting model whose sampling starts at a timestep without signal, where ε gives no estimate of
     * the clean sample.
     */
    void requireEstimate(int timestep, ConfigNode config) {
        if (prediction.equals("epsilon") && at(timestep).signal() == 0) {
            throw config.invalid(
                    "prediction_type",
                    "v_prediction or sample: with rescale_betas_zero_snr, sampling starts from pure noise, where"
                            + " epsilon gives no image");
        }
    }

    /** Returns the coefficients that estimate the clean sample from a latent and the denoiser's prediction. */
    Affine estimate(Level at) {
        return switch (prediction) {
            case "epsilon" -> new Affine(1 / at.signal(), -at.noise() / at.signal());
            case "sample" -> new Affine(0, 1);
            default -> new Affine(at.signal(), -at.noise());
        };
    }

    /**
     * Returns the denoiser's training target: the noise, the clean sample or the velocity; see
     * {@link Scheduler#target}.
     */
    float[] target(Level at, float[] clean, float[] epsilon) {
        return switch (prediction) {
            case "epsilon" -> epsilon;
            case "sample" -> clean;
            default -> Vectors.sum(at.signal(), epsilon, -at.noise(), clean);
        };
    }

    /** Returns DDIM's step: mean = √ᾱ' clean + √(1 - ᾱ' - std²) ε, with the ε that the unclipped estimate implies. */
    static Transition step(Level from, Level to, Affine clean, double limit, double std) {
        double ofEpsilon = Math.sqrt(Math.max(0, to.noise() * to.noise() - std * std)) / from.noise();
        Affine direct = new Affine(
                ofEpsilon * (1 - from.signal() * clean.ofLatent()), -ofEpsilon * from.signal() * clean.ofPrediction());
        return new Transition(direct, to.signal(), clean, limit, std);
    }

    static void requireEta(double noise) {
        if (noise > 1) {
            throw RunException.input("Invalid noise: %s (must be at most 1 for this model, as it is η of DDIM)", noise);
        }
    }
}
