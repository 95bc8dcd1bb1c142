package org.waggle.executor.score.reward.math;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Expands scale words, as in {@code 4.6 million} and {@code $46$\text{ thousand}}. {@link Suffix} handles those that
 * follow anything but a plain number, such as a fraction.
 */
final class SpelledScales {
    private enum Scale {
        HUNDRED(2),
        THOUSAND(3),
        LAKH(5),
        MILLION(6),
        CRORE(7),
        BILLION(9),
        TRILLION(12);

        private final int zeros;

        Scale(int zeros) {
            this.zeros = zeros;
        }
    }

    private static final String BEFORE = "(^|[\\s({=*$€£¥₹-])";
    private static final String NUMBER =
            "([0-9]{1,3}(?:[ ,][0-9]{3}){1,9}(?:\\.[0-9]{1,30})?|[0-9]{1,30}(?:\\.[0-9]{1,30})?|\\.[0-9]{1,30})";
    private static final String CLOSING = "(\\$\\$?|\\\\\\)|\\*\\*)?";
    private static final String SPACE = "(?:\\s|~|\\\\[ ,;:!])*";
    private static final String OPENING = "(\\\\(?:text|textbf|textrm|mathrm|mbox)\\{)?\\s*";
    private static final String WORD =
            Arrays.stream(Scale.values()).map(Scale::name).collect(Collectors.joining("|", "(?:", ")s?"));
    /** Matches one to four consecutive scale words, as in "hundred thousand". */
    static final String WORDS = WORD + "(?:\\s+" + WORD + "){0,3}";

    /** A word boundary that excludes "hundredths" and "hundred-dollar bills". */
    private static final String AFTER = "([^A-Za-z-]|$)";

    private static final Pattern SPELLED =
            Pattern.compile("(?i)" + BEFORE + NUMBER + CLOSING + SPACE + OPENING + "(" + WORDS + ")" + AFTER);

    private SpelledScales() {}

    /** Returns the text with scale words expanded into digits. */
    static String inDigits(String text) {
        Matcher spelled = SPELLED.matcher(text);
        StringBuilder written = new StringBuilder();
        while (spelled.find()) {
            String scaled = spelled.group(1) + digits(spelled.group(2), spelled.group(5)) + text(spelled.group(3));
            spelled.appendReplacement(written, Matcher.quoteReplacement(scaled + textAfter(spelled)));
        }
        return spelled.appendTail(written).toString();
    }

    /** Returns the matched text to keep after the number, dropping a LaTeX text command that held only scale words. */
    private static String textAfter(Matcher spelled) {
        boolean isAllOfCommand = spelled.group(4) != null && spelled.group(6).equals("}");
        return isAllOfCommand ? "" : text(spelled.group(4)) + spelled.group(6);
    }

    private static String text(String group) {
        return group == null ? "" : group;
    }

    private static String digits(String number, String words) {
        return new BigDecimal(number.replaceAll("[ ,]", ""))
                .scaleByPowerOfTen(zeros(words))
                .toPlainString();
    }

    /** Returns the power of ten that scale words stand for, such as 6 for "million". */
    static int zeros(String words) {
        return Arrays.stream(words.strip().split("\\s+"))
                .map(word -> word.toUpperCase(Locale.ROOT).replaceFirst("S$", ""))
                .mapToInt(word -> Scale.valueOf(word).zeros)
                .sum();
    }
}
