package org.waggle.gym.task;

import java.util.function.BinaryOperator;
import java.util.function.Function;

/**
 * Evaluates expressions of numbers, {@code + - * /} and parentheses with Python's precedence: unary minus first, then
 * products from left to right, then sums.
 *
 * @param number parses an unsigned number
 */
record Calculator<N>(
        Function<String, N> number,
        BinaryOperator<N> plus,
        BinaryOperator<N> minus,
        BinaryOperator<N> times,
        BinaryOperator<N> by,
        Function<N, N> negated) {
    /** Nesting limit, far above the depth of any real question. */
    private static final int MAX_DEPTH = 200;

    /**
     * Evaluates an expression.
     *
     * @throws IllegalArgumentException if it is malformed
     * @throws ArithmeticException if a division fails
     */
    N value(String expression) {
        Reading reading = new Reading(expression.replace(" ", ""));
        N value = reading.sum(0);
        GymJson.require(reading.index == reading.text.length(), "expression");
        return value;
    }

    private final class Reading {
        private final String text;
        private int index;

        Reading(String text) {
            this.text = text;
        }

        private char next() {
            return index < text.length() ? text.charAt(index) : '\0';
        }

        N sum(int depth) {
            N value = product(depth);
            while (next() == '+' || next() == '-') {
                BinaryOperator<N> operator = text.charAt(index++) == '+' ? plus : minus;
                value = operator.apply(value, product(depth));
            }
            return value;
        }

        private N product(int depth) {
            N value = factor(depth);
            while (next() == '*' || next() == '/') {
                BinaryOperator<N> operator = text.charAt(index++) == '*' ? times : by;
                value = operator.apply(value, factor(depth));
            }
            return value;
        }

        private N factor(int depth) {
            GymJson.require(depth < MAX_DEPTH, "expression");
            if (next() == '-') {
                index++;
                return negated.apply(factor(depth + 1));
            }
            if (next() == '(') {
                index++;
                N value = sum(depth + 1);
                GymJson.require(next() == ')', "expression");
                index++;
                return value;
            }
            return constant();
        }

        private N constant() {
            int start = index;
            while ((next() >= '0' && next() <= '9') || next() == '.') {
                index++;
            }
            GymJson.require(index > start, "expression");
            return number.apply(text.substring(start, index));
        }
    }
}
