package org.waggle.flow.schedule;

import java.io.Serializable;
import java.util.List;
import java.util.Optional;

/** A model's noise process, and what its denoiser predicts. */
public interface Scheduler extends Serializable {
    /** Returns the levels of a number of steps, from the noisiest to the final one; [steps + 1]. */
    List<Level> levels(int steps);

    /**
     * Returns the level at which a step ends, where {@code from} and {@code next} are consecutive entries of
     * {@link #levels}.
     */
    default Level reached(Level from, Level next, int steps) {
        return next;
    }

    /** Returns what a user should know about how this model is sampled. */
    default Optional<String> hint() {
        return Optional.empty();
    }

    /** Returns the maximum number of steps. */
    int maxSteps();

    /** Returns the level for a denoising loss, given a uniform draw from [0, 1). */
    Level level(double uniform);

    /**
     * Returns a step that keeps the marginal distributions.
     *
     * @param noise η of DDIM, or the noise level a of Flow-GRPO's SDE; 0 is deterministic
     */
    Transition step(Level from, Level to, double noise);

    /** Returns the step of the model's own pipeline. */
    default Transition usual(Level from, Level to) {
        return step(from, to, 0);
    }

    /** Returns the denoiser's estimate of the clean sample, as a deterministic transition. */
    Transition clean(Level at);

    /** Returns what the denoiser should predict for {@link Level#noised}. */
    float[] target(Level at, float[] clean, float[] epsilon);
}
