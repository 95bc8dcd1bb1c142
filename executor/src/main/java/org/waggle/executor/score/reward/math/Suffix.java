package org.waggle.executor.score.reward.math;

import com.google.re2j.Pattern;
import java.math.BigDecimal;
import java.util.Locale;
import org.waggle.executor.score.reward.answer.SpelledScales;
import org.waggle.executor.score.reward.math.MathExpression.Call;
import org.waggle.executor.score.reward.math.MathExpression.Literal;

/** Applies suffixes that change a number's value: a percent sign, a scale word such as "million", or a unit. */
final class Suffix {
    /** Maximum lookahead in characters. */
    private static final int LONGEST = 60;

    private static final Pattern CLOSING =
            Pattern.compile("^(?:\\s|[$*~]|\\\\[)\\], ,;:!]|\\\\(?:text|textbf|mathrm|mbox)\\{)*");
    private static final Pattern PERCENT = Pattern.compile("^(?:\\\\?%|[Pp]er ?cent|[Pp]ct\\b)");

    private Suffix() {}

    /** Applies any suffix at index {@code end} of the text to the value. */
    static MathExpression applied(MathExpression value, String text, int end) {
        String all = text.substring(end, Math.min(text.length(), end + LONGEST));
        String after = CLOSING.matcher(all).replaceFirst("");
        if (PERCENT.matcher(after).find()) {
            return Call.of("%", value);
        }
        int zeros = SpelledScales.zerosAt(after);
        return zeros > 0 ? scaled(value, zeros) : Units.applied(value, after);
    }

    /**
     * Expands {@code 70k}, and prices such as {@code $3M} and {@code $3bn}. Outside prices, m (metres) and b are
     * ignored.
     */
    static MathExpression abbreviated(MathExpression value, String letters, String before) {
        String scale = letters.substring(0, 1).toLowerCase(Locale.ROOT);
        if (scale.equals("k")) {
            return scaled(value, 3);
        }
        boolean isPrice = before.chars().anyMatch(c -> "$€£¥₹".indexOf(c) >= 0);
        return isPrice ? scaled(value, scale.equals("m") ? 6 : 9) : value;
    }

    private static MathExpression scaled(MathExpression value, int zeros) {
        return Call.of("*", value, new Literal(BigDecimal.ONE.scaleByPowerOfTen(zeros), false));
    }
}
