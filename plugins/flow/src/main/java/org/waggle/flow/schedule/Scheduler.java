package org.waggle.flow.schedule;

import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import org.waggle.common.warning.Warning;

/** A model's noise process, and what its denoiser predicts. */
public interface Scheduler extends Serializable {
    /** Returns the noise levels for sampling in {@code steps} steps, noisiest first; [steps + 1]. */
    List<Level> levels(int steps);

    /**
     * Returns the level at which a step ends, where {@code from} and {@code next} are consecutive entries of
     * {@link #levels}.
     */
    default Level reached(Level from, Level next, int steps) {
        return next;
    }

    /** Returns what a user should know about how this model is sampled. */
    default Optional<Warning> hint() {
        return Optional.empty();
    }

    /** Returns the maximum number of steps. */
    int maxSteps();

    /** Returns the noise level at which to compute a denoising loss, given a uniform random number in [0, 1). */
    Level level(double uniform);

    /**
     * Returns a step that keeps the marginal distributions.
     *
     * @param noise η of DDIM, or the noise level a of Flow-GRPO's SDE; 0 is deterministic
     */
    Transition step(Level from, Level to, double noise);

    /** Returns the transition between two noise levels that the model's diffusers pipeline uses. */
    default Transition usual(Level from, Level to) {
        return step(from, to, 0);
    }

    /** Returns the denoiser's estimate of the clean sample, as a deterministic transition. */
    Transition clean(Level at);

    /** Returns what the denoiser should predict for {@link Level#noised}. */
    float[] target(Level at, float[] clean, float[] epsilon);
}
