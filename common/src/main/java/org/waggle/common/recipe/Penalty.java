package org.waggle.common.recipe;

import java.io.Serializable;
import java.math.BigDecimal;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.Check;

/** The reward of a completion that fails a check. Not a record, because a recipe writes it as a single value. */
public final class Penalty implements Serializable {
    /** 0, or the group's lowest reward if that is negative, so that failing never pays. */
    public static final Penalty LOWEST = new Penalty("lowest");

    public static final String FORMS = "a number or lowest";

    private static final long serialVersionUID = 1;

    private final String text;

    private Penalty(String text) {
        this.text = text;
    }

    /** Returns a fixed reward. */
    public static Penalty of(double reward) {
        Check.that(Double.isFinite(reward), "otherwise", reward, "must be finite");
        return new Penalty(BigDecimal.valueOf(reward).stripTrailingZeros().toPlainString());
    }

    /** Returns the reward in a group whose completions would have these rewards without the check. */
    public double among(double[] rewards) {
        return equals(LOWEST) ? DoubleStream.of(rewards).reduce(0, Math::min) : Double.parseDouble(text);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Penalty penalty && text.equals(penalty.text);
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
