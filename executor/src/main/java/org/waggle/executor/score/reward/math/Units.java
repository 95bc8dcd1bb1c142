package org.waggle.executor.score.reward.math;

import static java.util.Objects.requireNonNull;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.math.BigDecimal;
import java.util.Set;
import org.waggle.executor.score.reward.math.MathExpression.Call;
import org.waggle.executor.score.reward.math.MathExpression.Literal;

/**
 * Handles the only units that the parser keeps: cents versus dollars, and a.m. versus p.m. A bare number takes the
 * other side's unit, because most ground truths have none.
 */
final class Units {
    static final String DOLLARS = "$";
    private static final String CENTS = "¢";
    private static final Set<String> HALVES = Set.of("am", "pm");

    private static final Pattern SUFFIX = Pattern.compile("(?i)^(?:(cents?\\b|¢)|([ap])\\.? ?m\\b)");

    private Units() {}

    /** Attaches any unit at the start of the following text to the value. */
    static MathExpression applied(MathExpression value, String after) {
        Matcher unit = SUFFIX.matcher(after);
        if (!unit.find()) {
            return value;
        }
        return Call.of(
                unit.group(1) != null ? CENTS : requireNonNull(unit.group(2)).equalsIgnoreCase("a") ? "am" : "pm",
                value);
    }

    /** Returns whether either value has a unit. */
    static boolean isIn(MathExpression one, MathExpression other) {
        return !of(one).isEmpty() || !of(other).isEmpty();
    }

    /** True if two values are equal, units included. */
    static boolean equal(MathExpression wanted, MathExpression given) {
        String one = of(wanted);
        String other = of(given);
        MathExpression left = without(wanted);
        MathExpression right = without(given);
        if (HALVES.contains(one) && HALVES.contains(other) && !one.equals(other)) {
            return false;
        }
        if (one.equals(CENTS) == other.equals(CENTS)) {
            return Notations.equal(left, right);
        }
        boolean isInDollars =
                one.equals(CENTS) ? Notations.equal(hundredth(left), right) : Notations.equal(left, hundredth(right));
        boolean isBare = one.isEmpty() || other.isEmpty();
        return isInDollars || (isBare && Notations.equal(left, right));
    }

    private static String of(MathExpression expression) {
        return expression instanceof Call call
                        && (call.function().equals(DOLLARS)
                                || call.function().equals(CENTS)
                                || HALVES.contains(call.function()))
                ? call.function()
                : "";
    }

    private static MathExpression without(MathExpression expression) {
        return of(expression).isEmpty()
                ? expression
                : ((Call) expression).arguments().get(0);
    }

    private static MathExpression hundredth(MathExpression cents) {
        return Call.of("/", cents, new Literal(BigDecimal.valueOf(100), false));
    }
}
