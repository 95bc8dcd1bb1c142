package org.waggle.gym.task;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Samples expressions in reasoning-gym's style, by randomly splitting the terms into flat or parenthesized parts. Each
 * divisor is chosen after its dividend.
 *
 * @param settings which operations, parentheses and signs may occur
 * @param digits maximum digits per sampled number
 */
record RandomExpression(BasicArithmetic settings, int digits, SequentialRandom random) {
    private static final int MAX_DIGITS_OF_A_DIVIDEND = 18;

    /** Samples an expression as a list of numbers, operators and parentheses. */
    List<String> parts(int terms) {
        int before = random.from(1, terms);
        int after = terms - before;
        List<String> parts = new ArrayList<>(before > 1 && inParentheses() ? enclosed(before) : row(before));
        if (after == 0) {
            return parts;
        }
        BasicArithmetic.Sign operator = random.of(settings.operators());
        if (operator == BasicArithmetic.Sign.DIVIDED_BY) {
            parts.addAll(divided(parts, after));
        } else {
            parts.add(sign(operator));
            parts.addAll(parts(after));
        }
        return parts;
    }

    private boolean inParentheses() {
        return settings.parentheses() && random.with(0.5);
    }

    private List<String> enclosed(int terms) {
        List<String> parts = new ArrayList<>();
        parts.add(settings.negation() && random.with(0.5) ? "-(" : "(");
        parts.addAll(parts(terms));
        parts.add(")");
        return parts;
    }

    /** Samples numbers joined by operators other than division. */
    private List<String> row(int terms) {
        List<BasicArithmetic.Sign> operators = settings.operators().stream()
                .filter(operator -> operator != BasicArithmetic.Sign.DIVIDED_BY)
                .toList();
        List<String> parts = new ArrayList<>();
        for (int term = 0; term < terms; term++) {
            if (term > 0) {
                parts.add(sign(random.of(operators)));
            }
            parts.add(Long.toString(random.from(settings.negation() ? -largest() : 0, largest())));
        }
        return parts;
    }

    /** Samples a division that continues {@code before}, followed by the remaining terms. */
    private List<String> divided(List<String> before, int after) {
        String last = before.get(before.size() - 1);
        BigInteger dividend = BasicArithmetic.value(last.equals(")") ? before : List.of(last));
        long divisor = divisor(dividend);
        List<String> parts = new ArrayList<>(List.of("/"));
        if (after == 1) {
            parts.add(Long.toString(divisor));
        } else if (inParentheses()) {
            parts.addAll(corrected(parts(after - 1), divisor));
        } else {
            parts.add(Long.toString(divisor));
            parts.add("+");
            parts.addAll(parts(after - 1));
        }
        return parts;
    }

    /** Parenthesizes a subexpression, adding a term that makes its value {@code wanted}. */
    private static List<String> corrected(List<String> inner, long wanted) {
        List<String> parts = new ArrayList<>(List.of("("));
        parts.addAll(inner);
        parts.add("+");
        parts.add(BigInteger.valueOf(wanted)
                .subtract(BasicArithmetic.value(inner))
                .toString());
        parts.add(")");
        return parts;
    }

    /** Samples a divisor of at most {@code digits} digits; any number divides 0. */
    private long divisor(BigInteger dividend) {
        long magnitude = dividend.bitLength() <= 3 * MAX_DIGITS_OF_A_DIVIDEND
                ? dividend.abs().longValueExact()
                : 1;
        if (magnitude == 0) {
            return random.from(1, largest());
        }
        List<Long> divisors = LongStream.rangeClosed(1, Math.min(magnitude, largest()))
                .filter(candidate -> magnitude % candidate == 0)
                .boxed()
                .toList();
        return random.of(divisors);
    }

    private long largest() {
        return BigInteger.TEN.pow(digits).longValueExact() - 1;
    }

    private static String sign(BasicArithmetic.Sign operator) {
        return Character.toString(operator.character());
    }
}
