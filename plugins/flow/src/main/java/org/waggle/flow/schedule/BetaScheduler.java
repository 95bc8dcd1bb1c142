package org.waggle.flow.schedule;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;

/**
 * Samples a {@link BetaProcess} with DDPM or DDIM. A step is that of DDIM (arXiv:2010.02502, equations 12 and 16):
 *
 * <pre>
 * std  = η √((1 - ᾱ') / (1 - ᾱ) (1 - ᾱ / ᾱ'))
 * mean = √ᾱ' clean + √(1 - ᾱ' - std²) ε
 * </pre>
 */
public final class BetaScheduler implements Scheduler {
    private static final String LEADING = "leading";

    private final BetaProcess process;
    private final String spacing;
    private final int offset;
    private final double limit;
    private final boolean isAncestral;
    private final boolean hasFixedStride;
    private final boolean hasLargeVariance;
    private final boolean endsClean;

    /** The hint to the user that DDIM replaces the model's own scheduler; empty if it does not. */
    private final String replacement;

    private BetaScheduler(ConfigNode config, SchedulerClass type) {
        this.process = new BetaProcess(config, type);
        this.isAncestral = type.equals(SchedulerClass.DDPM);
        this.hasFixedStride = type.equals(SchedulerClass.DDIM);
        this.hasLargeVariance = isAncestral
                && config.oneOf("variance_type", "fixed_small", "fixed_small_log", "fixed_large")
                        .equals("fixed_large");
        this.spacing = config.oneOf("timestep_spacing", LEADING, "linspace", "trailing");
        this.offset = config.integer("steps_offset", 0);
        if (offset < 0 || offset >= process.timesteps()) {
            throw config.invalid("steps_offset", "in [0, num_train_timesteps)");
        }
        this.limit = clips(config, type) ? config.number("clip_sample_range", 1) : Double.POSITIVE_INFINITY;
        this.endsClean = isAncestral || config.flag("set_alpha_to_one", true);
        this.replacement = type.isReplaced() ? replacement(config, type) : "";
        if (!spacing.equals(LEADING)) {
            process.requireEstimate(process.timesteps() - 1, config);
        }
    }

    /**
     * Reads the {@code scheduler_config.json} of a model with betas.
     *
     * @param pipeline the pipeline's class; DDIMPipeline converts its scheduler to DDIM
     */
    public static Scheduler of(ConfigNode config, String pipeline) {
        SchedulerClass named = SchedulerClass.of(config);
        SchedulerClass type = pipeline.equals("DDIMPipeline") ? SchedulerClass.DDIM : named;
        return type.equals(SchedulerClass.LCM) ? new ConsistencyScheduler(config) : new BetaScheduler(config, type);
    }

    /** Returns whether a configuration clips the estimate of the clean sample, explicitly or by its class's default. */
    public static boolean clips(ConfigNode config) {
        return clips(config, SchedulerClass.of(config));
    }

    private static boolean clips(ConfigNode config, SchedulerClass type) {
        return config.flag("clip_sample", type.equals(SchedulerClass.DDPM) || type.equals(SchedulerClass.DDIM));
    }

    private static String replacement(ConfigNode config, SchedulerClass type) {
        List<String> unused = Stream.of(
                        "use_karras_sigmas", "use_exponential_sigmas", "use_beta_sigmas", "use_lu_lambdas")
                .filter(key -> config.flag(key, false))
                .toList();
        return "the model's %s is replaced by %s with the same settings%s"
                .formatted(
                        type.name(),
                        SchedulerClass.DDIM.name(),
                        unused.isEmpty() ? "" : ", but without " + String.join(" and ", unused));
    }

    /** Returns a hint if DDIM replaces the folder's scheduler, or if the folder's scheduler needs many steps. */
    @Override
    public Optional<Warning> hint() {
        if (hasLargeVariance) {
            return Optional.of(WarningKind.DDPM_NEEDS_MANY_STEPS.of(
                    "with the sampler plain, this model's DDPM steps leave noise unless there are hundreds;"
                            + " temperature 0 samples with DDIM, which needs about 10"));
        }
        return WarningKind.SCHEDULER_REPLACED.ifAny(replacement);
    }

    @Override
    public List<Level> levels(int steps) {
        return IntStream.rangeClosed(0, steps)
                .mapToObj(i -> i == steps ? end() : process.at(timestep(i, steps)))
                .toList();
    }

    private Level end() {
        return endsClean ? BetaProcess.CLEAN : process.at(0);
    }

    /**
     * Returns the training timestep of a sampling step. Operations follow NumPy's order, so that values ending in .5
     * round as in diffusers.
     */
    private int timestep(int step, int steps) {
        int left = steps - 1 - step;
        double all = process.timesteps();
        return switch (spacing) {
            case LEADING -> Math.min(process.timesteps() - 1, left * (process.timesteps() / steps) + offset);
            case "linspace" -> (int) Math.rint(left * ((all - 1) / Math.max(1, steps - 1)));
            default -> (int) Math.rint(all + step * ((all - all / steps) - all)) - 1;
        };
    }

    /**
     * Returns the level that a step ends at. diffusers' DDIM goes back by a fixed number of timesteps; the other
     * schedulers go to their next timestep.
     */
    @Override
    public Level reached(Level from, Level next, int steps) {
        if (!hasFixedStride) {
            return next;
        }
        int timestep = (int) from.time() - process.timesteps() / steps;
        return timestep < 0 ? end() : process.at(timestep);
    }

    @Override
    public int maxSteps() {
        return process.timesteps() - offset;
    }

    @Override
    public Level level(double uniform) {
        return process.at((int) (uniform * process.timesteps()));
    }

    @Override
    public Transition step(Level from, Level to, double noise) {
        BetaProcess.requireEta(noise);
        double std = noise * to.noise() / from.noise() * Math.sqrt(beta(from, to));
        return BetaProcess.step(from, to, process.estimate(from), limit, std);
    }

    /**
     * Returns the deterministic DDIM step or, for DDPM, the posterior (equation 7), which uses the clipped estimate
     * throughout.
     */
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
                new Affine(Math.sqrt(1 - beta) * kept, 0),
                to.signal() * beta / variance,
                process.estimate(from),
                limit,
                std);
    }

    @Override
    public Transition clean(Level at) {
        return new Transition(Affine.ZERO, 1, process.estimate(at), limit, 0);
    }

    @Override
    public float[] target(Level at, float[] clean, float[] epsilon) {
        return process.target(at, clean, epsilon);
    }

    private static double beta(Level from, Level to) {
        return 1 - Math.pow(from.signal() / to.signal(), 2);
    }
}
