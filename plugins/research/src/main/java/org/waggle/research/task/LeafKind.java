package org.waggle.research.task;

import java.util.Optional;
import org.apache.commons.math3.fraction.BigFraction;

/** The operands of expressions: integers from 0 to 100, and their fractions, squares and cubes. */
enum LeafKind {
    INTEGER,
    FRACTION,
    SQUARE,
    CUBE;

    private static final int LARGEST = 100;

    /** Returns the number of distinct leaves whose base or numerator is at least {@code min}. */
    int count(int min) {
        int numbers = LARGEST + 1 - min;
        return this == FRACTION ? numbers * LARGEST : numbers;
    }

    /** Returns the leaf for a digit from 0 to {@link #count} - 1. Different digits give different texts. */
    ArithmeticExpression leaf(int digit, int min) {
        int numbers = LARGEST + 1 - min;
        int number = min + digit % numbers;
        int denominator = 1 + digit / numbers;
        return switch (this) {
            case INTEGER -> power(number, 1, Integer.toString(number));
            case SQUARE -> power(number, 2, number + "^2");
            case CUBE -> power(number, 3, number + "^3");
            case FRACTION ->
                new ArithmeticExpression(
                        number + "/" + denominator, true, Optional.of(new BigFraction(number, denominator)));
        };
    }

    private static ArithmeticExpression power(int number, int exponent, String text) {
        return new ArithmeticExpression(text, false, Optional.of(new BigFraction((long) Math.pow(number, exponent))));
    }
}
