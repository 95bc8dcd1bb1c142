package org.waggle.executor.engine.optimizer;

import java.io.Serializable;
import org.waggle.common.recipe.OptimizerRecipe;
import org.waggle.common.recipe.ScheduleRecipe;

/**
 * The learning rate of each update of a phase, by the conventions of {@code transformers.optimization}. With W warm-up
 * updates of T in all, update u from 0, p = (u - W) / (T - W), f the final fraction and τ the timescale:
 *
 * <pre>
 * u < W         peak × u / W
 * constant      peak
 * linear        peak × (f + (1 - f) (1 - p))
 * cosine        peak × (f + (1 - f) (1 + cos πp) / 2)
 * inverse-sqrt  peak / √(1 + (u - W) / τ)
 * </pre>
 *
 * So the first rate is 0 where there is a warm-up, and the final fraction would be reached one update after the last.
 *
 * @param peak highest rate
 * @param schedule shape, warm-up and final fraction
 * @param updates number of updates of the phase, at least 1
 */
public record LearningRate(double peak, ScheduleRecipe schedule, long updates) implements Serializable {
    private static final double TIMESCALE_WITHOUT_WARM_UP = 10_000;

    /** Returns the learning rate schedule of a phase. */
    public static LearningRate of(OptimizerRecipe optimizer, long updates) {
        return new LearningRate(optimizer.peak(updates), optimizer.schedule(), updates);
    }

    /** Returns the learning rate of an update, given its zero-based index within the phase. */
    public double at(long update) {
        int warmUp = schedule.warmUp().in(updates);
        if (update < warmUp) {
            return peak * update / warmUp;
        }
        double progress = Math.min(1, (update - warmUp) / (double) Math.max(1, updates - warmUp));
        return switch (schedule.shape()) {
            case CONSTANT -> peak;
            case LINEAR -> peak * down(1 - progress);
            case COSINE -> peak * down((1 + Math.cos(Math.PI * progress)) / 2);
            case INVERSE_SQRT -> peak / Math.sqrt(1 + (update - warmUp) / timescale(warmUp));
        };
    }

    private double timescale(int warmUp) {
        if (schedule.timescale() > 0) {
            return schedule.timescale();
        }
        return warmUp > 0 ? warmUp : TIMESCALE_WITHOUT_WARM_UP;
    }

    private double down(double height) {
        return schedule.finalFraction() + (1 - schedule.finalFraction()) * height;
    }
}
