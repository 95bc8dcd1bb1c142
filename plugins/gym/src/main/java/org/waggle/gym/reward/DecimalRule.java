package org.waggle.gym.reward;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Scores {@code decimal_arithmetic}: 1 if the answer is within 10^-d of the ground truth, else 0, where d is the terms'
 * maximum number of decimal places. The difference is rounded to the significant digits that the prompt specifies.
 */
record DecimalRule() implements GymScorer {
    private static final Pattern DIGITS = Pattern.compile("to a maximum of ([0-9]{1,3}) significant digits");

    /** Python's default {@code Decimal} precision. */
    private static final int DEFAULT_DIGITS = 28;

    @Override
    public double score(@Nullable String answer, GymEntry entry) {
        if (answer == null) {
            return 0;
        }
        int places = entry.noted("difficulty", "decimal_places").path(1).asInt();
        Optional<BigDecimal> given = PythonStrings.decimal(answer);
        Optional<BigDecimal> wanted = PythonStrings.decimal(entry.answer());
        if (given.isEmpty() || wanted.isEmpty()) {
            return 0;
        }
        MathContext rounding = new MathContext(digits(entry.problem().prompt()), RoundingMode.HALF_EVEN);
        BigDecimal distance = given.get().subtract(wanted.get(), rounding).abs();
        return distance.compareTo(BigDecimal.ONE.movePointLeft(places)) <= 0 ? 1 : 0;
    }

    private static int digits(String question) {
        Matcher matcher = DIGITS.matcher(question);
        return matcher.find() ? Integer.parseInt(matcher.group(1)) : DEFAULT_DIGITS;
    }
}
