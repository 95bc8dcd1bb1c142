package org.waggle.executor.score.composer;

import java.io.Serializable;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/** Transforms a channel's score to {@code min(high, max(low, scale · score / divisor + shift))}. */
@Doc("Transforms a score to scale · score / divisor + shift, clipped to [low, high].")
public record Shaping(
        @Default("one") @Doc("Divisor: one, or the completion length in tokens.")
        Divisor divideBy,

        @Default("1") @Doc("Multiplier of the score.") double scale,
        @Default("0") @Doc("Offset added after scaling.") double shift,
        @Default("-1e300") @Doc("Lower clip bound.") double low,

        @Default("1e300") @Doc("Upper clip bound, >= low.") double high)
        implements Serializable {
    /** The divisor of a score. */
    public enum Divisor {
        /** No division. */
        ONE,
        /** Number of tokens of the completion, at least 1. */
        TOKENS
    }

    /** Checks the bounds. YAML parsing already ensures that all values are finite. */
    public Shaping {
        Check.that(low <= high, "low", low, "must be <= high");
    }

    /** Returns the shaped score. */
    double of(double score, int tokens) {
        double divisor = divideBy == Divisor.TOKENS ? Math.max(1, tokens) : 1;
        return Math.min(high, Math.max(low, scale * score / divisor + shift));
    }
}
