package org.waggle.executor.score.reward.math;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apfloat.Apcomplex;
import org.apfloat.ApcomplexMath;
import org.apfloat.Apfloat;
import org.apfloat.ApfloatRuntimeException;
import org.waggle.executor.score.reward.math.MathExpression.Call;
import org.waggle.executor.score.reward.math.MathExpression.Literal;

/**
 * Compares expressions numerically: they count as equal if they agree to dozens of digits at three sample points. The
 * precision depends on the largest and smallest intermediate values.
 */
final class NumericComparison {
    private static final int POINTS = 3;
    private static final int FIRST_DIGITS = 30;

    /** Digits that must agree, beyond those needed to cover the values' range of magnitudes. */
    private static final int AGREEING = 25;

    private static final int SPARE = 15;

    /** Minimum decimal places and significant digits for a decimal to be accepted as an approximation. */
    private static final int APPROXIMATE = 6;

    static {
        ApfloatInterrupts.initializeUninterruptibly();
    }

    private NumericComparison() {}

    /** Returns whether two expressions are equal as functions of their variables. */
    static boolean equal(MathExpression left, MathExpression right) {
        return left.equals(right) || approximate(left, right) || isZero(left, right);
    }

    /** Returns whether the expression is a nonzero constant with magnitude below 1. */
    static boolean isBelowOne(MathExpression expression) {
        if (NumericEvaluation.hasVariables(expression)) {
            return false;
        }
        try {
            Apcomplex value = new NumericEvaluation(0, FIRST_DIGITS).of(expression);
            return !value.equals(Apcomplex.ZERO) && ApcomplexMath.abs(value).compareTo(Apfloat.ONE) < 0;
        } catch (ArithmeticException | ApfloatRuntimeException e) {
            ApfloatInterrupts.propagate(e);
            return false;
        }
    }

    /** True if two expressions differ by a constant factor alone. */
    static boolean proportional(MathExpression left, MathExpression right, Factor factor) {
        List<Apcomplex> factors = new ArrayList<>();
        for (int point = 0; point < POINTS; point++) {
            List<Apcomplex> both = at(point, left, right);
            if (both.isEmpty() || isNothing(both.get(0)) || isNothing(both.get(1))) {
                return false;
            }
            factors.add(both.get(0).divide(both.get(1)));
        }
        Apcomplex first = factors.get(0);
        return factors.stream().allMatch(one -> isNothing(one.subtract(first)))
                && (factor == Factor.ANY || first.real().signum() > 0);
    }

    /** The allowed sign of a proportionality factor. */
    enum Factor {
        ANY,
        POSITIVE
    }

    private static boolean isZero(MathExpression left, MathExpression right) {
        boolean isConstant = !NumericEvaluation.hasVariables(left) && !NumericEvaluation.hasVariables(right);
        for (int point = 0; point < (isConstant ? 1 : POINTS); point++) {
            List<Apcomplex> both = at(point, left, right);
            if (both.isEmpty() || !isNothing(both.get(0).subtract(both.get(1)))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Evaluates two expressions at a sample point, scaled so that equal values agree to {@link #AGREEING} decimal
     * places; empty on failure.
     */
    private static List<Apcomplex> at(int point, MathExpression left, MathExpression right) {
        try {
            long spread = Math.max(spread(point, left), spread(point, right));
            long digits = 2 * spread + AGREEING + SPARE;
            Apfloat scale = new Apfloat("1e" + spread, digits);
            return List.of(
                    new NumericEvaluation(point, digits).of(left).multiply(scale),
                    new NumericEvaluation(point, digits).of(right).multiply(scale));
        } catch (ArithmeticException | ApfloatRuntimeException e) {
            ApfloatInterrupts.propagate(e);
            return List.of();
        }
    }

    private static long spread(int point, MathExpression expression) {
        NumericEvaluation rough = new NumericEvaluation(point, FIRST_DIGITS);
        rough.of(expression);
        return rough.spread();
    }

    private static boolean isNothing(Apcomplex difference) {
        return difference.equals(Apcomplex.ZERO) || difference.scale() < -AGREEING;
    }

    /** Returns whether one side is a decimal approximation of the other, exact side. */
    private static boolean approximate(MathExpression left, MathExpression right) {
        Optional<BigDecimal> first = decimal(left);
        Optional<BigDecimal> second = decimal(right);
        if (first.isPresent() == second.isPresent()) {
            return false;
        }
        return first.map(number -> isNear(number, right))
                .or(() -> second.map(number -> isNear(number, left)))
                .orElseThrow();
    }

    private static Optional<BigDecimal> decimal(MathExpression expression) {
        if (expression instanceof Call negative && negative.isNegation()) {
            return decimal(negative.arguments().get(0)).map(BigDecimal::negate);
        }
        return expression instanceof Literal literal && literal.isDecimal()
                ? Optional.of(literal.value())
                : Optional.empty();
    }

    /**
     * Returns whether an expression's value, rounded or truncated to the decimal places of {@code number}, equals that
     * number.
     */
    private static boolean isNear(BigDecimal number, MathExpression expression) {
        if (number.scale() < APPROXIMATE
                || number.precision() < APPROXIMATE
                || NumericEvaluation.hasVariables(expression)) {
            return false;
        }
        try {
            Apcomplex value = new NumericEvaluation(0, FIRST_DIGITS + (long) number.precision()).of(expression);
            BigDecimal exact = new BigDecimal(value.real().toString(true));
            return value.imag().signum() == 0
                    && Stream.of(RoundingMode.HALF_EVEN, RoundingMode.DOWN)
                            .anyMatch(
                                    mode -> exact.setScale(number.scale(), mode).compareTo(number) == 0);
        } catch (ArithmeticException | ApfloatRuntimeException e) {
            ApfloatInterrupts.propagate(e);
            return false;
        }
    }
}
