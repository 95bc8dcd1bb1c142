package org.waggle.research.task;

import java.util.Optional;
import org.apache.commons.math3.fraction.BigFraction;

/**
 * An arithmetic expression.
 *
 * @param compound true if it needs parentheses as an operand
 * @param value its exact value, empty if it divides by zero
 */
record ArithmeticExpression(String text, boolean compound, Optional<BigFraction> value) {
    static ArithmeticExpression of(ArithmeticExpression left, Operator operator, ArithmeticExpression right) {
        return new ArithmeticExpression(
                left.operand() + operator.sign() + right.operand(),
                true,
                left.value.flatMap(l -> right.value.flatMap(r -> operator.apply(l, r))));
    }

    private String operand() {
        return compound ? "(" + text + ")" : text;
    }
}
