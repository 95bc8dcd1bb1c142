package org.waggle.research.task;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.math3.fraction.BigFraction;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Task;
import org.waggle.executor.prompt.task.Epochs;
import org.waggle.executor.prompt.task.Indices;
import org.waggle.executor.prompt.task.Permutation;
import org.waggle.executor.prompt.task.PromptTemplate;

/**
 * Freshly generated arithmetic expressions over integers from 0 to 100 and their fractions, squares and cubes: the
 * answer to {@code (3/4)×(7^2-5)=} is {@code 33.0000}. Paper: RandomCalculation in "Reasoning or Memorization?"
 * (arXiv:2507.10532).
 *
 * <p>Expressions are numbered without repeats and shuffled by a fixed permutation. Each problem owns a block of them,
 * and uses the first that doesn't divide by zero. So no problem repeats and the splits are disjoint by construction.
 * The held-out problems own the first blocks; the seed permutes the others. We differ from the paper in that every
 * problem of a task has the same number of operations and all four kinds of numbers are equally frequent.
 */
@Doc("Synthetic arithmetic on integers, fractions, squares and cubes. Problems never repeat.")
public record RandomCalculation(
        @Default("1") @Doc("Operations per expression, from 1 to 20.")
        int operations,

        @Default("0") @Doc("Fixed number of decimal places in the answer, from 0 to 20.")
        int decimals,

        @Default("\"{expression}=\"") @Doc("Prompt template with the placeholder {expression}, such as {expression}=.")
        String prompt,

        @Default("256") @Doc("Size of the held-out set. The set does not depend on the seed.")
        long heldOut)
        implements Task {
    private static final BigInteger MAX_PROBLEMS = BigInteger.ONE.shiftLeft(62);
    private static final int BLOCK = 32;
    private static final String EXPRESSION = "expression";
    private static final Seed KEY = new Seed(0).at("random-calculation");

    public RandomCalculation {
        Check.that(operations >= 1 && operations <= 20, "operations", operations, "must be from 1 to 20");
        Check.that(decimals >= 0 && decimals <= 20, "decimals", decimals, "must be from 0 to 20");
        PromptTemplate.check(prompt, EXPRESSION);
        long problems = problems(operations);
        Check.that(
                heldOut >= 0 && heldOut < problems,
                "held-out",
                heldOut,
                "must be >= 0 and less than the " + problems + " problems with " + operations + " operations");
    }

    @Override
    public long size(Split split) {
        return switch (split) {
            case TRAIN -> problems(operations) - heldOut;
            case HELD_OUT -> heldOut;
        };
    }

    @Override
    public Problem problem(Seed seed, Split split, long index) {
        return switch (split) {
            case TRAIN -> problem(heldOut + new Epochs(size(split), seed.at("random-calculation")).problemAt(index));
            case HELD_OUT -> problem(Indices.check(index, heldOut));
        };
    }

    private Problem problem(long number) {
        ArithmeticExpressions expressions = new ArithmeticExpressions(operations);
        Permutation shuffle = new Permutation(expressions.count(), KEY);
        BigInteger block = BigInteger.valueOf(number).multiply(BigInteger.valueOf(blockLength(operations)));
        for (int index = 0; index < blockLength(operations); index++) {
            ArithmeticExpression expression = expressions.at(shuffle.permute(block.add(BigInteger.valueOf(index))));
            Optional<BigFraction> value = expression.value();
            if (value.isPresent()) {
                String text = expression.text();
                return new Problem(
                        text,
                        new PromptTemplate(prompt).filled(Map.of(EXPRESSION, text)),
                        decimal(value.get(), decimals),
                        Map.of());
            }
        }
        throw new IllegalStateException("Cannot generate problem " + number + ": all its expressions divide by zero");
    }

    /** Formats a value in plain decimal notation, rounding half to even. */
    static String decimal(BigFraction value, int decimals) {
        return new BigDecimal(value.getNumerator())
                .divide(new BigDecimal(value.getDenominator()), decimals, RoundingMode.HALF_EVEN)
                .toPlainString();
    }

    /**
     * Returns the number of candidate expressions reserved for each problem, so that those dividing by zero (about 2 %)
     * can be skipped. With one operation the divisor is never zero, so one candidate suffices.
     */
    private static int blockLength(int operations) {
        return operations == 1 ? 1 : BLOCK;
    }

    private static long problems(int operations) {
        return new ArithmeticExpressions(operations)
                .count()
                .divide(BigInteger.valueOf(blockLength(operations)))
                .min(MAX_PROBLEMS)
                .longValueExact();
    }
}
