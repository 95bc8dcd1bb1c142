package org.waggle.executor.score.reward.math;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.math.BigDecimal;
import org.waggle.executor.score.reward.math.MathExpression.Call;
import org.waggle.executor.score.reward.math.MathExpression.Items;
import org.waggle.executor.score.reward.math.MathExpression.Literal;
import org.waggle.executor.score.reward.math.MathExpression.Symbol;

/**
 * Compares numbers whose suffix is optional because the question implies it: {@code 35} and {@code 35 %} for
 * {@code what percent}, or {@code 63} and 63<sub>8</sub> for {@code in base 8}.
 */
final class Notations {
    private static final Pattern WITH_BASE = Pattern.compile("([0-9.]+)_.+");

    private Notations() {}

    /** Returns whether two values are equal, allowing for an optional suffix. */
    static boolean equal(MathExpression wanted, MathExpression given) {
        if (Units.isIn(wanted, given)) {
            return Units.equal(wanted, given);
        }
        if (isClock(wanted) && isClock(given)) {
            return wanted.equals(given);
        }
        if (NumericComparison.equal(wanted, given) || isWithoutBase(wanted, given)) {
            return true;
        }
        boolean isOnePercentage = isPercentage(wanted) != isPercentage(given);
        return isOnePercentage
                && !isShare(wanted)
                && !isShare(given)
                && NumericComparison.equal(withoutPercent(wanted), withoutPercent(given));
    }

    private static boolean isClock(MathExpression expression) {
        return expression instanceof Call call && call.function().equals(ValueParser.CLOCK);
    }

    private static boolean isPercentage(MathExpression expression) {
        return expression instanceof Call call
                && (call.function().equals("%")
                        || (call.isNegation() && isPercentage(call.arguments().get(0))));
    }

    private static MathExpression withoutPercent(MathExpression expression) {
        if (!(expression instanceof Call call) || !isPercentage(call)) {
            return expression;
        }
        MathExpression inside = call.arguments().get(0);
        return call.isNegation() ? Call.of("-", withoutPercent(inside)) : inside;
    }

    /** Detects values such as 0.5 and 0.5 %, whose percent sign is not optional because 0.5 could also mean 50 %. */
    private static boolean isShare(MathExpression expression) {
        return NumericComparison.isBelowOne(withoutPercent(expression));
    }

    /**
     * Returns whether the answer has the ground truth's digits but omits the subscript that gives their number base.
     */
    private static boolean isWithoutBase(MathExpression wanted, MathExpression given) {
        if (wanted instanceof Call one && given instanceof Call other && one.isNegation() && other.isNegation()) {
            return isWithoutBase(one.arguments().get(0), other.arguments().get(0));
        }
        if (!(wanted instanceof Symbol symbol) || !(given instanceof Literal literal)) {
            return false;
        }
        Matcher digits = WITH_BASE.matcher(symbol.name());
        return digits.matches() && new BigDecimal(digits.group(1)).compareTo(literal.value()) == 0;
    }

    /**
     * Returns whether a two-item list such as {@code 1,25} equals the value when its comma is read as a decimal point.
     */
    static boolean isDecimal(Items items, MathExpression value) {
        return items.items().size() == 2
                && isDecimal(items.items().get(0), items.items().get(1), value);
    }

    private static boolean isDecimal(MathExpression before, MathExpression after, MathExpression value) {
        if (before instanceof Call first && isNegation(first) && value instanceof Call other && isNegation(other)) {
            return isDecimal(first.arguments().get(0), after, other.arguments().get(0));
        }
        return before instanceof Literal whole
                && after instanceof Literal decimals
                && value instanceof Literal number
                && !whole.isDecimal()
                && !decimals.isDecimal()
                && number.value()
                                .compareTo(new BigDecimal(whole.value().toPlainString() + "."
                                        + decimals.value().toPlainString()))
                        == 0;
    }

    private static boolean isNegation(Call call) {
        return call.function().equals("-") && call.arguments().size() == 1;
    }
}
