package org.waggle.flow.schedule;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;

/**
 * diffusers' {@code LCMScheduler} (arXiv:2310.04378), which samples on the timesteps that the model was distilled on.
 * With s = scaling × t:
 *
 * <pre>
 * clean' = s / √(s² + 1/4) clean + 1/4 / (s² + 1/4) x
 * std    = η √(1 - ᾱ'),    mean = √ᾱ' clean' + √(1 - ᾱ' - std²) ε
 * </pre>
 *
 * The pipeline's step has η = 1: all of its noise is new.
 */
final class ConsistencyScheduler implements Scheduler {
    private static final String DISTILLED = "original_inference_steps";
    private static final double DATA_VARIANCE = 0.25;

    private final BetaProcess process;
    private final int distilled;
    private final double scaling;

    ConsistencyScheduler(ConfigNode config) {
        config.requireUnset("clip_sample");
        this.process = new BetaProcess(config, SchedulerClass.LCM);
        this.distilled = config.size(DISTILLED, 50);
        this.scaling = config.number("timestep_scaling", 10);
        if (distilled > process.timesteps()) {
            throw config.invalid(DISTILLED, "at most num_train_timesteps");
        }
        process.requireEstimate(timestep(0, 1), config);
    }

    @Override
    public Optional<Warning> hint() {
        return Optional.of(
                WarningKind.DISTILLED_DIFFUSION_MODEL.of(
                        "a model with LCMScheduler is distilled for 2 to 8 steps and a guidance scale of 1 to 2;"
                                + " the denoising loss of sft, raft and rpo undoes that distillation, and the samplers' defaults do not suit it (train the undistilled model; or use RL with such steps and guidance)"));
    }

    @Override
    public List<Level> levels(int steps) {
        return IntStream.rangeClosed(0, steps)
                .mapToObj(i -> i == steps ? BetaProcess.CLEAN : process.at(timestep(i, steps)))
                .toList();
    }

    private int timestep(int step, int steps) {
        int skipped = (int) (step * ((double) distilled / steps));
        return (distilled - skipped) * (process.timesteps() / distilled) - 1;
    }

    @Override
    public int maxSteps() {
        return distilled;
    }

    @Override
    public Level level(double uniform) {
        return process.at((int) (uniform * process.timesteps()));
    }

    @Override
    public Transition step(Level from, Level to, double noise) {
        BetaProcess.requireEta(noise);
        return BetaProcess.step(from, to, estimate(from), Double.POSITIVE_INFINITY, noise * to.noise());
    }

    @Override
    public Transition usual(Level from, Level to) {
        return step(from, to, 1);
    }

    @Override
    public Transition clean(Level at) {
        return Transition.linear(estimate(at), 0);
    }

    @Override
    public float[] target(Level at, float[] clean, float[] epsilon) {
        return process.target(at, clean, epsilon);
    }

    private Affine estimate(Level at) {
        double time = scaling * at.time();
        double total = time * time + DATA_VARIANCE;
        double weight = time / Math.sqrt(total);
        Affine clean = process.estimate(at);
        return new Affine(weight * clean.ofLatent() + DATA_VARIANCE / total, weight * clean.ofPrediction());
    }
}
