package org.waggle.research.task;

import java.util.Optional;
import org.apache.commons.math3.fraction.BigFraction;

/** The four operations of arithmetic. */
enum Operator {
    PLUS("+"),
    MINUS("-"),
    TIMES("×"),
    DIVIDED_BY("÷");

    private final String sign;

    Operator(String sign) {
        this.sign = sign;
    }

    String sign() {
        return sign;
    }

    /** The result, empty for a division by zero. */
    Optional<BigFraction> apply(BigFraction left, BigFraction right) {
        return switch (this) {
            case PLUS -> Optional.of(left.add(right));
            case MINUS -> Optional.of(left.subtract(right));
            case TIMES -> Optional.of(left.multiply(right));
            case DIVIDED_BY -> right.equals(BigFraction.ZERO) ? Optional.empty() : Optional.of(left.divide(right));
        };
    }
}
