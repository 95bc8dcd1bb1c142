package org.waggle.research.task;

import java.math.BigInteger;
import org.waggle.common.data.Seed;
import org.waggle.executor.prompt.task.Permutation;

/**
 * Enumerates expressions with a given number of operations. The numbering has no gaps, and no two numbers give the same
 * text.
 *
 * <p>A class of expressions is a tree shape, its operators and the kinds of its leaves. Number = class + classes ×
 * rank; the rank is permuted within the class and decoded as mixed-radix digits, one per leaf. Every class has as many
 * ranks as the smallest class has members, so the four kinds of leaves are equally frequent although there are a
 * hundred times more fractions than squares. A leaf that is a divisor is never zero; a compound divisor may be.
 */
final class ArithmeticExpressions {
    private static final Operator[] OPERATORS = Operator.values();
    private static final LeafKind[] KINDS = LeafKind.values();
    private static final Seed RANK_KEY = new Seed(0).at("random-calculation").at("rank");

    private final int operations;
    private final long[] shapes;

    ArithmeticExpressions(int operations) {
        this.operations = operations;
        this.shapes = catalan(operations);
    }

    /** Returns the number of enumerated expressions. */
    BigInteger count() {
        return classes().multiply(ranks());
    }

    /** Returns the expression with the given number, from 0 to {@link #count} - 1. */
    ArithmeticExpression at(BigInteger number) {
        BigInteger[] rankAndClass = number.divideAndRemainder(classes());
        MembersOfClass members = new MembersOfClass();
        build(new Digits(rankAndClass[1]), members);
        BigInteger rank = new Permutation(members.count, RANK_KEY).permute(rankAndClass[0]);
        Digits leaves = new Digits(rank);
        return build(new Digits(rankAndClass[1]), (kind, min) -> kind.leaf(leaves.next(kind.count(min)), min));
    }

    private BigInteger classes() {
        return BigInteger.valueOf(shapes[operations])
                .multiply(BigInteger.valueOf(OPERATORS.length).pow(operations))
                .multiply(BigInteger.valueOf(KINDS.length).pow(operations + 1));
    }

    /**
     * Returns the size of the smallest expression class; a class fixes the tree shape, the operators and the kinds of
     * leaves. The smallest class has no fractions, and every leaf but the first is a divisor.
     */
    private BigInteger ranks() {
        return BigInteger.valueOf(LeafKind.INTEGER.count(0))
                .multiply(BigInteger.valueOf(LeafKind.INTEGER.count(1)).pow(operations));
    }

    private ArithmeticExpression build(Digits digits, Leaves leaves) {
        return build(operations, digits.next(shapes[operations]), 0, new Source(digits, leaves));
    }

    /** Builds the tree with the given shape index. Shapes are ordered by decreasing size of the left subtree. */
    private ArithmeticExpression build(int size, long shape, int min, Source source) {
        if (size == 0) {
            return source.leaves.leaf(KINDS[source.digits.next(KINDS.length)], min);
        }
        int left = size - 1;
        long rest = shape;
        while (rest >= shapes[left] * shapes[size - 1 - left]) {
            rest -= shapes[left] * shapes[size - 1 - left];
            left--;
        }
        int right = size - 1 - left;
        Operator operator = OPERATORS[source.digits.next(OPERATORS.length)];
        ArithmeticExpression first = build(left, rest / shapes[right], 0, source);
        ArithmeticExpression second =
                build(right, rest % shapes[right], operator == Operator.DIVIDED_BY ? 1 : 0, source);
        return ArithmeticExpression.of(first, operator, second);
    }

    /** Numbers of binary trees with 0 … n inner nodes. */
    private static long[] catalan(int n) {
        long[] numbers = new long[n + 1];
        numbers[0] = 1;
        for (int i = 0; i < n; i++) {
            numbers[i + 1] = numbers[i] * 2 * (2L * i + 1) / (i + 2);
        }
        return numbers;
    }

    /** Creates a leaf of the given kind whose base or numerator is at least {@code min}. */
    private interface Leaves {
        ArithmeticExpression leaf(LeafKind kind, int min);
    }

    private record Source(Digits digits, Leaves leaves) {}

    /**
     * Counts the expressions that share a tree shape, operators and kinds of leaves, while one such tree is built from
     * arbitrary leaves.
     */
    private static final class MembersOfClass implements Leaves {
        private BigInteger count = BigInteger.ONE;

        @Override
        public ArithmeticExpression leaf(LeafKind kind, int min) {
            count = count.multiply(BigInteger.valueOf(kind.count(min)));
            return kind.leaf(0, min);
        }
    }

    /** Reads a number as mixed-radix digits, the lowest first. */
    private static final class Digits {
        private BigInteger rest;

        Digits(BigInteger number) {
            this.rest = number;
        }

        long next(long radix) {
            BigInteger[] restAndDigit = rest.divideAndRemainder(BigInteger.valueOf(radix));
            rest = restAndDigit[0];
            return restAndDigit[1].longValueExact();
        }

        int next(int radix) {
            return (int) next((long) radix);
        }
    }
}
