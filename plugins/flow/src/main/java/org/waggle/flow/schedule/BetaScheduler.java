package org.waggle.flow.schedule;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.architecture.ConfigNode;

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
    private static final String SPACING = "timestep_spacing";

    private final BetaProcess process;
    private final String spacing;
    private final int offset;
    private final double limit;
    private final boolean isAncestral;
    private final boolean hasLargeVariance;
    private final boolean endsClean;

    private BetaScheduler(ConfigNode config, SchedulerClass type) {
        this.process = new BetaProcess(config, type);
        this.isAncestral = type.equals(SchedulerClass.DDPM);
        this.hasLargeVariance = isAncestral
                && config.oneOf("variance_type", "fixed_small", "fixed_small_log", "fixed_large")
                        .equals("fixed_large");
        this.spacing = config.oneOf(SPACING, LEADING, "linspace", "trailing");
        this.offset = config.integer("steps_offset", 0);
        if (offset < 0 || offset >= process.timesteps()) {
            throw config.invalid("steps_offset", "in [0, num_train_timesteps)");
        }
        this.limit = clips(config, type) ? config.number("clip_sample_range", 1) : Double.POSITIVE_INFINITY;
        this.endsClean = isAncestral || config.flag("set_alpha_to_one", true);
        if (!spacing.equals(LEADING)) {
            process.requireEstimate(process.timesteps() - 1, config);
        }
    }

    /**
     * Reads the {@code scheduler_config.json} of a model with betas, after {@link #replaceSolver}.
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

    /**
     * Turns the configuration of any solver but DDPM, DDIM and LCM into that of DDIM on the same process, in place.
     * Policy gradients need Gaussian steps.
     */
    public static void replaceSolver(ConfigNode config) {
        SchedulerClass type = SchedulerClass.of(config);
        if (type.isReplaced()) {
            BetaProcess.restateForDdim(config, type);
            ObjectNode own = (ObjectNode) config.node();
            own.put(SchedulerClass.KEY, SchedulerClass.DDIM.name()).put("clip_sample", clips(config, type));
            // Both start at the last timestep, but DDIM's fixed stride would miss the timesteps of linspace.
            if (config.text(SPACING, LEADING).equals("linspace")) {
                own.put(SPACING, "trailing");
            }
        }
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
     * Returns the level that a step ends at. diffusers' DDIM goes back by a fixed number of timesteps; DDPM goes to its
     * next timestep.
     */
    @Override
    public Level reached(Level from, Level next, int steps) {
        if (isAncestral) {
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
     * throughout. The large variance suits single timesteps only: over several, it leaves noise in the image
     * (arXiv:2010.02502, table 1), so DDIM takes such a step.
     */
    @Override
    public Transition usual(Level from, Level to) {
        if (!isAncestral || (hasLargeVariance && from.time() - to.time() > 1)) {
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
