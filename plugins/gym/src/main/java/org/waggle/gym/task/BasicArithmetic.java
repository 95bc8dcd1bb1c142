package org.waggle.gym.task;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/**
 * Generates {@code basic_arithmetic} problems, such as {@code ( -9 - 6 ) * 2 / 2}. Unlike in reasoning-gym, all
 * divisions are exact.
 */
@Doc("basic_arithmetic: evaluate an integer expression with exact divisions. Short form: 5-3-6=.")
public record BasicArithmetic(
        @Doc("Minimum number of terms, >= 1.") int minTerms,
        @Doc("Maximum number of terms, <= 20.") int maxTerms,

        @Doc("Minimum digits per term, >= 1.") int minDigits,

        @Doc("Maximum digits per term, <= 6.") int maxDigits,
        @Doc("Allowed operators.") List<Sign> operators,

        @Doc("Whether to allow parentheses.") boolean parentheses,

        @Doc("Whether to allow unary minus.") boolean negation)
        implements GymGenerator {
    private static final int LONGEST = 2000;
    private static final Calculator<BigInteger> PYTHON = calculator(BasicArithmetic::floor);
    private static final Calculator<BigInteger> EXACT = calculator(BasicArithmetic::exact);
    private static final List<String> NATURAL = List.of("What is %s?", "Solve %s.", "Compute %s.", "Evaluate: %s.");
    private static final List<String> SIMPLE = List.of("Calculate %s.");

    /** An arithmetic operator. */
    public enum Sign {
        /** Addition. */
        PLUS('+'),
        /** Subtraction. */
        MINUS('-'),
        /** Multiplication. */
        TIMES('*'),
        /** Division. */
        DIVIDED_BY('/');

        private final char character;

        Sign(char character) {
            this.character = character;
        }

        char character() {
            return character;
        }
    }

    public BasicArithmetic {
        Check.that(minTerms >= 1, "min-terms", minTerms, "must be >= 1");
        Check.that(maxTerms >= minTerms && maxTerms <= 20, "max-terms", maxTerms, "must be >= min-terms, <= 20");
        Check.that(minDigits >= 1, "min-digits", minDigits, "must be >= 1");
        Check.that(maxDigits >= minDigits && maxDigits <= 6, "max-digits", maxDigits, "must be >= min-digits, <= 6");
        Check.that(
                operators.stream().anyMatch(operator -> operator != Sign.DIVIDED_BY),
                "operators",
                operators,
                "must have one of plus, minus, times");
        operators = List.copyOf(operators);
    }

    @Override
    public Optional<GymQuestion> draw(SequentialRandom random) {
        int terms = random.from(minTerms, maxTerms);
        int digits = random.from(minDigits, maxDigits);
        String expression = String.join(" ", new RandomExpression(this, digits, random).parts(terms));
        try {
            return Optional.of(
                    question(NATURAL, expression, EXACT.value(expression), noted(expression, terms, digits)));
        } catch (ArithmeticException e) {
            // A product before a divisor in parentheses may not be divisible by it.
            return Optional.empty();
        }
    }

    static BigInteger value(List<String> parts) {
        return EXACT.value(String.join("", parts));
    }

    static List<GymQuestion> remade(JsonNode metadata, String question) {
        String expression = GymJson.text(metadata, "expression");
        GymJson.require(expression.length() <= LONGEST, "expression");
        int terms = (int) GymJson.integer(metadata, "num_terms", 1, LONGEST);
        int digits = (int) GymJson.integer(metadata, "num_digits", 1, LONGEST);
        BigInteger value = PYTHON.value(expression);
        Map<String, Object> noted = noted(expression, terms, digits);
        return List.of(question(NATURAL, expression, value, noted), question(SIMPLE, expression, value, noted));
    }

    private static Map<String, Object> noted(String expression, int terms, int digits) {
        return Map.of("expression", expression, "num_terms", terms, "num_digits", digits);
    }

    private static GymQuestion question(
            List<String> wordings, String expression, BigInteger value, Map<String, Object> noted) {
        String brief = expression.replace(" ", "") + "=";
        return new GymQuestion(
                GymKind.BASIC_ARITHMETIC,
                brief,
                wordings.stream().map(wording -> wording.formatted(expression)).toList(),
                brief,
                value.toString(),
                noted);
    }

    private static Calculator<BigInteger> calculator(BinaryOperator<BigInteger> division) {
        return new Calculator<>(
                BigInteger::new,
                BigInteger::add,
                BigInteger::subtract,
                BigInteger::multiply,
                division,
                BigInteger::negate);
    }

    /** Python's {@code //}. */
    private static BigInteger floor(BigInteger dividend, BigInteger divisor) {
        BigInteger[] quotient = dividend.divideAndRemainder(divisor);
        boolean isBelow = quotient[1].signum() != 0 && quotient[1].signum() != divisor.signum();
        return isBelow ? quotient[0].subtract(BigInteger.ONE) : quotient[0];
    }

    private static BigInteger exact(BigInteger dividend, BigInteger divisor) {
        BigInteger[] quotient = dividend.divideAndRemainder(divisor);
        if (quotient[1].signum() != 0) {
            throw new ArithmeticException("Cannot divide without a remainder");
        }
        return quotient[0];
    }
}
