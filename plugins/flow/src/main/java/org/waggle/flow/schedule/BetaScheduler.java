package org.waggle.flow.schedule;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.failure.RunException;

/**
 * The variance-preserving process of DDPM (arXiv:2006.11239): x = √ᾱ clean + √(1 - ᾱ) ε. A step is that of DDIM
 * (arXiv:2010.02502, equations 12 and 16):
 *
 * <pre>
 * std  = η √((1 - ᾱ') / (1 - ᾱ) (1 - ᾱ / ᾱ'))
 * mean = √ᾱ' clean + √(1 - ᾱ' - std²) ε
 * </pre>
 */
public final class BetaScheduler implements Scheduler {
    private static final String DDPM = "DDPMScheduler";
    private static final String DDIM = "DDIMScheduler";

    /** Those whose models DDIM can sample as well. */
    private static final String[] OTHERS = {
        DDIM,
        "PNDMScheduler",
        "LMSDiscreteScheduler",
        "EulerDiscreteScheduler",
        "EulerAncestralDiscreteScheduler",
        "DPMSolverMultistepScheduler",
        "UniPCMultistepScheduler"
    };

    private final String name;
    private final double[] alphas;
    private final String prediction;
    private final String spacing;
    private final int offset;
    private final double limit;
    private final boolean isAncestral;
    private final boolean hasLargeVariance;
    private final boolean endsClean;

    /**
     * Reads {@code scheduler_config.json}.
     *
     * @param pipeline the pipeline's class; DDIMPipeline converts its scheduler to DDIM
     */
    public BetaScheduler(ConfigNode config, String pipeline) {
        config.requireUnset("thresholding", "rescale_betas_zero_snr", "trained_betas");
        this.name = config.oneOf("_class_name", DDPM, OTHERS);
        this.isAncestral = name.equals(DDPM) && !pipeline.equals("DDIMPipeline");
        this.hasLargeVariance = isAncestral
                && config.oneOf("variance_type", "fixed_small", "fixed_small_log", "fixed_large")
                        .equals("fixed_large");
        this.prediction = config.oneOf("prediction_type", "epsilon", "v_prediction", "sample");
        this.spacing = config.oneOf("timestep_spacing", "leading", "linspace", "trailing");
        this.offset = config.integer("steps_offset", 0);
        this.limit = config.flag("clip_sample", isExact())
                ? config.number("clip_sample_range", 1)
                : Double.POSITIVE_INFINITY;
        this.endsClean = isAncestral || config.flag("set_alpha_to_one", true);
        this.alphas = alphas(config);
    }

    private static double[] alphas(ConfigNode config) {
        int steps = config.size("num_train_timesteps", 1000);
        double first = config.number("beta_start", 1e-4);
        double last = config.number("beta_end", 0.02);
        String schedule = config.oneOf("beta_schedule", "linear", "scaled_linear", "squaredcos_cap_v2");
        double[] alphas = new double[steps];
        for (int t = 0; t < steps; t++) {
            double share = t / Math.max(1, steps - 1.0);
            double beta = switch (schedule) {
                case "linear" -> first + share * (last - first);
                case "scaled_linear" -> Math.pow(Math.sqrt(first) + share * (Math.sqrt(last) - Math.sqrt(first)), 2);
                default -> Math.min(0.999, 1 - cosine((t + 1.0) / steps) / cosine((double) t / steps));
            };
            // Rounded as in diffusers, since 1 - ᾱ of the first timesteps has few significant digits.
            alphas[t] = (t == 0 ? 1 : alphas[t - 1]) * (1 - (float) beta);
        }
        return alphas;
    }

    private static double cosine(double share) {
        return Math.pow(Math.cos((share + 0.008) / 1.008 * Math.PI / 2), 2);
    }

    private boolean isExact() {
        return name.equals(DDPM) || name.equals(DDIM);
    }

    /** Returns a hint if DDIM replaces the folder's scheduler, or if that one needs many steps. */
    public Optional<String> hint() {
        if (hasLargeVariance) {
            return Optional.of("with the sampler plain, this model's DDPM steps leave noise unless there are hundreds;"
                    + " temperature 0 samples with DDIM, which needs about 10");
        }
        return isExact()
                ? Optional.empty()
                : Optional.of("the model's %s is replaced by %s with the same settings".formatted(name, DDIM));
    }

    @Override
    public List<Level> levels(int steps) {
        Level end = endsClean ? new Level(-1, 1, 0) : at(0);
        return IntStream.rangeClosed(0, steps)
                .mapToObj(i -> i == steps ? end : at(timestep(i, steps)))
                .toList();
    }

    private int timestep(int step, int steps) {
        int left = steps - 1 - step;
        return switch (spacing) {
            case "leading" -> left * (alphas.length / steps) + offset;
            case "linspace" -> (int) Math.rint(left * (alphas.length - 1.0) / Math.max(1, steps - 1));
            default -> (int) Math.rint(alphas.length - step * (double) alphas.length / steps) - 1;
        };
    }

    @Override
    public int maxSteps() {
        return alphas.length - offset;
    }

    @Override
    public Level level(double uniform) {
        return at((int) (uniform * alphas.length));
    }

    @Override
    public Transition step(Level from, Level to, double noise) {
        if (noise > 1) {
            throw RunException.input("Invalid noise: %s (must be at most 1 for this model, as it is η of DDIM)", noise);
        }
        double std = noise * to.noise() / from.noise() * Math.sqrt(beta(from, to));
        double ofEpsilon = Math.sqrt(Math.max(0, to.noise() * to.noise() - std * std)) / from.noise();
        Affine clean = estimate(from);
        Affine direct = new Affine(
                ofEpsilon * (1 - from.signal() * clean.ofLatent()), -ofEpsilon * from.signal() * clean.ofPrediction());
        return new Transition(direct, to.signal(), clean, limit, std);
    }

    /** DDPM's posterior (equation 7), which uses the clipped estimate throughout. */
    @Override
    public Transition usual(Level from, Level to) {
        if (!isAncestral) {
            return step(from, to, 0);
        }
        double beta = beta(from, to);
        double variance = from.noise() * from.noise();
        double kept = to.noise() * to.noise() / variance;
        double std = from.time() == 0 ? 0 : Math.sqrt(hasLargeVariance ? beta : kept * beta);
        return new Transition(
                new Affine(Math.sqrt(1 - beta) * kept, 0), to.signal() * beta / variance, estimate(from), limit, std);
    }

    @Override
    public Transition clean(Level at) {
        return new Transition(Affine.ZERO, 1, estimate(at), limit, 0);
    }

    @Override
    public float[] target(Level at, float[] clean, float[] epsilon) {
        return switch (prediction) {
            case "epsilon" -> epsilon;
            case "sample" -> clean;
            default -> Vectors.sum(at.signal(), epsilon, -at.noise(), clean);
        };
    }

    private Affine estimate(Level at) {
        return switch (prediction) {
            case "epsilon" -> new Affine(1 / at.signal(), -at.noise() / at.signal());
            case "sample" -> new Affine(0, 1);
            default -> new Affine(at.signal(), -at.noise());
        };
    }

    private static double beta(Level from, Level to) {
        return 1 - Math.pow(from.signal() / to.signal(), 2);
    }

    private Level at(int timestep) {
        double alpha = (float) alphas[timestep];
        return new Level(timestep, Math.sqrt(alpha), Math.sqrt(1 - alpha));
    }
}
