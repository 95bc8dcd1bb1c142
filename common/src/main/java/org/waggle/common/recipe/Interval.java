package org.waggle.common.recipe;

import java.io.Serializable;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.Check;

/** How often something happens in a phase. Not a record, because a recipe writes it as a single value. */
public final class Interval implements Serializable {
    /** After each pass over the training data. */
    public static final Interval PASS = new Interval("pass");

    /** The interval that is never due. */
    public static final Interval NEVER = new Interval("never");

    public static final String FORMS = "a number of steps, a fraction of the phase below 1, pass or never";

    private static final long serialVersionUID = 1;

    private final String text;

    private Interval(String text) {
        this.text = text;
    }

    /**
     * Creates an interval of a number of steps, or of a fraction of the phase if the number is below 1. With 0, no step
     * is due.
     */
    public static Interval of(double steps) {
        Check.that(isValid(steps), "interval", steps, "must be " + FORMS);
        return new Interval(BigDecimal.valueOf(steps).stripTrailingZeros().toPlainString());
    }

    /**
     * Returns whether a number is a valid interval: a non-negative integer number of steps, or a fraction in (0, 1).
     */
    public static boolean isValid(double steps) {
        return steps >= 0 && (steps < 1 || steps == (int) steps);
    }

    /** Returns whether this interval is a fraction of the phase's length. */
    public boolean isFraction() {
        return number() > 0 && number() < 1;
    }

    /**
     * Returns the interval in steps for a phase of the given length, rounded up as in transformers; 0 for {@link #PASS}
     * and {@link #NEVER}.
     */
    public int steps(int phaseSteps) {
        return (int) (isFraction() ? Math.ceil(number() * phaseSteps) : number());
    }

    private double number() {
        return equals(PASS) || equals(NEVER) ? 0 : Double.parseDouble(text);
    }

    /** Returns a phrase such as {@code every 50 steps}. */
    public String phrase() {
        if (number() == 0) {
            return equals(PASS) ? "after each pass" : "after each phase";
        }
        return "every " + text + (isFraction() ? " of a phase" : " steps");
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Interval interval && text.equals(interval.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
