package org.waggle.gym.task;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/**
 * Generates {@code decimal_arithmetic} problems, such as {@code (1.034*6.4)/6.68 = ?}. Every intermediate result is
 * rounded to the precision, half to even. reasoning-gym does the same, although its prompt specifies half up.
 */
@Doc("decimal_arithmetic: evaluate a decimal expression to a given precision. Short form: 1.1*9.5=.")
public record DecimalArithmetic(
        @Doc("Minimum number of terms, >= 2.") int minTerms,
        @Doc("Maximum number of terms, <= 20.") int maxTerms,
        @Doc("Minimum decimal places, >= 0.") int minDecimals,
        @Doc("Maximum decimal places, <= 10.") int maxDecimals,
        @Doc("Maximum number, from 1 to 1000.") int largest,
        @Doc("Allowed operators.") List<BasicArithmetic.Sign> operators,

        @Doc("Significant digits, from max-decimals + 2 to 30.")
        int precision)
        implements GymGenerator {
    /** Our own metadata key: short prompts omit the precision, which reasoning-gym states in the prompt. */
    private static final String PRECISION = "precision";

    private static final int LONGEST = 1000;
    private static final int MAX_PRECISION = 30;
    private static final String PROMPT =
            "Please solve this problem to a maximum of %d significant digits, rounding up from"
                    + " the half. Only reply with the final value.\n%s = ?";
    private static final Pattern QUESTION =
            Pattern.compile("(?:[^\\n]* maximum of ([0-9]{1,2}) [^\\n]*\\n)?([-+*/().0-9]{1,1000}?)(?: = \\?|=)");
    private static final Pattern DECIMALS = Pattern.compile("\\.([0-9]+)");

    public DecimalArithmetic {
        Check.that(minTerms >= 2, "min-terms", minTerms, "must be >= 2");
        Check.that(maxTerms >= minTerms && maxTerms <= 20, "max-terms", maxTerms, "must be >= min-terms, <= 20");
        Check.that(minDecimals >= 0, "min-decimals", minDecimals, "must be >= 0");
        Check.that(
                maxDecimals >= minDecimals && maxDecimals <= 10,
                "max-decimals",
                maxDecimals,
                "must be >= min-decimals, <= 10");
        Check.that(largest >= 1 && largest <= 1000, "largest", largest, "must be from 1 to 1000");
        Check.that(!operators.isEmpty(), "operators", operators, "must have at least one operation");
        Check.that(
                precision >= maxDecimals + 2 && precision <= MAX_PRECISION,
                "precision",
                precision,
                "must be >= max-decimals + 2, <= " + MAX_PRECISION);
        operators = List.copyOf(operators);
    }

    @Override
    public Optional<GymQuestion> draw(SequentialRandom random) {
        int terms = random.from(minTerms, maxTerms);
        List<String> numbers = new ArrayList<>();
        for (int term = 0; term < terms; term++) {
            int decimals = random.from(minDecimals, maxDecimals);
            long max = BigDecimal.valueOf(largest).movePointRight(decimals).longValueExact();
            numbers.add(BigDecimal.valueOf(random.from(1, max), decimals).toPlainString());
        }
        try {
            return Optional.of(question(grouped(numbers, random), precision, List.of(minDecimals, maxDecimals), true));
        } catch (ArithmeticException e) {
            // The expression divides by zero.
            return Optional.empty();
        }
    }

    /** Builds an expression by recursive random splits, parenthesizing each subexpression with probability 1/2. */
    private String grouped(List<String> numbers, SequentialRandom random) {
        if (numbers.size() == 1) {
            return numbers.get(0);
        }
        int split = random.from(1, numbers.size() - 1);
        String expression = grouped(numbers.subList(0, split), random)
                + random.of(operators).character()
                + grouped(numbers.subList(split, numbers.size()), random);
        return random.with(0.5) ? "(" + expression + ")" : expression;
    }

    /**
     * Regenerates a question. The metadata's maximum decimal places set the scorer's tolerance, so they must be at
     * least the expression's.
     */
    static List<GymQuestion> remade(JsonNode metadata, String question) {
        Matcher matcher = QUESTION.matcher(question);
        GymJson.require(question.length() <= LONGEST && matcher.matches(), "question");
        int precision = matcher.group(1) == null
                ? (int) GymJson.integer(metadata, PRECISION, 1, MAX_PRECISION)
                : Integer.parseInt(matcher.group(1));
        GymJson.require(precision >= 1 && precision <= MAX_PRECISION, "precision");
        int[] noted = places(metadata.path("difficulty").path("decimal_places"));
        String expression = matcher.group(2);
        GymJson.require(noted[1] >= decimals(expression) && noted[1] < precision, "decimal_places");
        return List.of(question(expression, precision, List.of(noted[0], noted[1]), metadata.has(PRECISION)));
    }

    private static int[] places(JsonNode range) {
        GymJson.require(
                range.size() == 2 && range.get(0).isInt() && range.get(1).isInt(), "decimal_places");
        return new int[] {range.get(0).asInt(), range.get(1).asInt()};
    }

    private static GymQuestion question(
            String expression, int precision, List<Integer> indices, boolean saysPrecision) {
        Map<String, Object> notes = new TreeMap<>(
                Map.of("decimal_places", decimals(expression), "difficulty", Map.of("decimal_places", indices)));
        if (saysPrecision) {
            notes.put(PRECISION, precision);
        }
        MathContext rounding = new MathContext(precision, RoundingMode.HALF_EVEN);
        BigDecimal value = new Calculator<>(
                        DecimalArithmetic::number,
                        (a, b) -> a.add(b, rounding),
                        (a, b) -> a.subtract(b, rounding),
                        (a, b) -> a.multiply(b, rounding),
                        (a, b) -> a.divide(b, rounding),
                        a -> a.negate(rounding))
                .value(expression);
        return new GymQuestion(
                GymKind.DECIMAL_ARITHMETIC,
                expression,
                List.of(PROMPT.formatted(precision, expression)),
                expression + "=",
                value.toString(),
                notes);
    }

    /** Parses a number with the digits of a Python float, as reasoning-gym does: 4.500 is 4.5, and 4.000 is 4.0. */
    private static BigDecimal number(String text) {
        BigDecimal number = new BigDecimal(text);
        BigDecimal shortest = number.stripTrailingZeros();
        return number.scale() == 0 ? number : shortest.setScale(Math.max(1, shortest.scale()));
    }

    /** Returns the most decimal places of any number in the expression, at least 1. */
    private static int decimals(String expression) {
        return DECIMALS.matcher(expression)
                .results()
                .mapToInt(found -> found.group(1).length())
                .reduce(1, Math::max);
    }
}
