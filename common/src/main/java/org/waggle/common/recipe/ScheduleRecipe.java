package org.waggle.common.recipe;

import java.io.Serializable;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/**
 * A learning rate schedule over a phase's updates: linear warmup from 0, then a constant rate or a decay to
 * {@code final-fraction} of the peak, or with the inverse square root of the update.
 */
@Doc("Learning rate schedule of a phase: linear warmup from 0, then a constant rate or a decay.")
public record ScheduleRecipe(
        @Default("constant") @Doc("Scheduler type after warmup.")
        Shape shape,

        @Default("0")
        @Doc("Warmup length in optimizer updates, or as a fraction of the phase if below 1. 'up to N' is N updates, or"
                + " a tenth of the phase if that is less.")
        WarmUpLength warmUp,

        @Default("0") @Doc("Final learning rate as a fraction of the peak, in [0, 1]. Used by linear and cosine.")
        double finalFraction,

        @Default("0")
        @Doc("Updates after warmup in which inverse-sqrt falls by a factor of √2; 0 is the warmup length, or 10000"
                + " without warmup.")
        double timescale)
        implements Serializable {
    /** The schedule after warmup. */
    public enum Shape {
        /** Stays at the peak rate. */
        CONSTANT,
        /** Linear decay. */
        LINEAR,
        /** Cosine decay over half a period. */
        COSINE,
        /** Decay with the inverse square root of the update, whatever the phase's length. */
        INVERSE_SQRT
    }

    /** Creates a schedule with the default timescale. */
    public ScheduleRecipe(Shape shape, double warmUp, double finalFraction) {
        this(shape, warmUp, finalFraction, 0);
    }

    /** Creates a schedule that warms up for a number of updates, or for a fraction of the phase below 1. */
    public ScheduleRecipe(Shape shape, double warmUp, double finalFraction, double timescale) {
        this(shape, WarmUpLength.of(warmUp), finalFraction, timescale);
    }

    public ScheduleRecipe {
        Check.that(finalFraction >= 0 && finalFraction <= 1, "final-fraction", finalFraction, "must be in [0, 1]");
        Check.nonNegative("timescale", timescale);
        Check.that(
                timescale == 0 || shape == Shape.INVERSE_SQRT,
                "timescale",
                timescale,
                "must be 0 unless the shape is inverse-sqrt");
    }
}
