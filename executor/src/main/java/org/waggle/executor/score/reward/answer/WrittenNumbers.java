package org.waggle.executor.score.reward.answer;

import static java.util.Objects.requireNonNull;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Normalizes number formats to digits with a decimal point, and at most commas as thousands separators. */
final class WrittenNumbers {
    /** GSM8K's calculator annotations, as in {@code <<48/2=24>>24}. */
    private static final Pattern CALCULATOR = Pattern.compile("<<[^<>\\n]*=[^<>\\n]*>>");

    private static final Map<String, String> FRACTIONS =
            Map.of("½", " 1/2", "¼", " 1/4", "¾", " 3/4", "⅓", " 1/3", "⅔", " 2/3");

    private static final String SUPERSCRIPTS = "⁰¹²³⁴⁵⁶⁷⁸⁹";

    private static final Pattern POWER = Pattern.compile("([0-9])([" + SUPERSCRIPTS + "]+)");

    /** Scientific notation such as {@code 6 x 10^5}. */
    private static final Pattern POWER_OF_TEN = Pattern.compile("([0-9]) ?[xX] ?(10\\^)");

    /**
     * Matches other styles of digit grouping: {@code 1.200,50}, {@code 1.250.000}, {@code 1_250}, {@code 1'250}, and
     * India's {@code ₹1,00,000}.
     */
    private static final Pattern GROUPED = Pattern.compile(
            "(^|[^0-9A-Za-z.,_'])([0-9]{1,3}(?:[. ][0-9]{3})+,[0-9]{1,2}|[0-9]{1,3}(?:\\.[0-9]{3}){2,10}"
                    + "|[0-9]{1,3}(?:[_'][0-9]{3}){1,10}|(?:₹|Rs\\.?) ?[0-9]{1,2}(?:,[0-9]{2}){1,10},[0-9]{3})([^0-9]|$)");

    /** A decimal comma as in {@code 1,05}, recognizable because a list item would have no leading zero. */
    private static final Pattern DECIMAL_COMMA = Pattern.compile("([0-9]),(0[0-9]|0[0-9]{3,20})([^0-9,]|$)");

    private static final Pattern DOLLARS_AND_CENTS =
            Pattern.compile("(?i)(?:\\$([0-9][0-9,]*)|([0-9][0-9,]*) dollars?),? and ([0-9]{1,2}) cents?\\b");

    /** Money has at most two decimals, so this point separates thousands. */
    private static final Pattern ROUND_PRICE =
            Pattern.compile("(?i)\\b([1-9][0-9]{0,2})\\.000( ?(?:€|eur|d[oó]ll?ar))");

    /** A number whose point may separate thousands, as in {@code 70.000}. */
    static final Pattern POINTED = Pattern.compile("(^|[^0-9.,])([1-9][0-9]{0,2})\\.([0-9]{3})\\b");

    /** Such a number with a trailing zero, which a decimal would not need. */
    static final Pattern POINTED_AND_ROUND = Pattern.compile("^()([1-9][0-9]{0,2})\\.([0-9]{2}0)$");

    /** A point that cannot separate thousands, or a comma that seems to. */
    private static final Pattern ENGLISH = Pattern.compile(
            "(?:^|[^0-9A-Za-z.])[0-9]+(?:\\.(?:[0-9]{1,2}|[0-9]{4,})|,[0-9]{3})(?:[^0-9.]|\\.(?:[^0-9]|$)|$)");

    /** A decimal comma in running text, unlike that of a pair or a list. */
    private static final Pattern CONTINENTAL = Pattern.compile("\\s[0-9]+,[0-9]{1,2}\\s");

    private static final Pattern THREE_PLACES = Pattern.compile("(^|[^0-9.,])([0-9]{1,3}),([0-9]{3})\\b");

    private WrittenNumbers() {}

    /**
     * Returns a text, followed by its reading with thousands in place of decimals if that differs. A question that has
     * the number in either form may ask to convert it, so there the point is a decimal one, as in a question with
     * English numbers.
     */
    static List<String> readings(String text, Pattern pointed, String question) {
        if (ENGLISH.matcher(question).find()) {
            return List.of(text);
        }
        Matcher number = pointed.matcher(text);
        StringBuilder grouped = new StringBuilder();
        while (number.find()) {
            String digits = number.group(2) + number.group(3);
            boolean isAsked = question.contains(digits) || question.contains(number.group(2) + "." + number.group(3));
            number.appendReplacement(grouped, isAsked ? "$0" : "$1$2$3");
        }
        return Stream.of(text, number.appendTail(grouped).toString()).distinct().toList();
    }

    /** Returns a text in which {@code 3,125} is a decimal, if the question has a decimal comma itself. */
    static Optional<String> withDecimalComma(String text, String question) {
        return CONTINENTAL.matcher(question).find()
                ? Optional.of(THREE_PLACES.matcher(text).replaceAll("$1$2.$3"))
                : Optional.empty();
    }

    /** Normalizes the numbers in a result of {@link Characters#inAscii}. */
    static String inDigits(String text) {
        String plain = POWER_OF_TEN.matcher(powers(text)).replaceAll("$1*$2");
        for (Map.Entry<String, String> fraction : FRACTIONS.entrySet()) {
            plain = plain.replace(fraction.getKey(), fraction.getValue());
        }
        String bare =
                ROUND_PRICE.matcher(CALCULATOR.matcher(plain).replaceAll("")).replaceAll("$1,000$2");
        return SpelledScales.inDigits(
                DECIMAL_COMMA.matcher(inDollars(ungrouped(bare))).replaceAll("$1.$2$3"));
    }

    private static String powers(String text) {
        Matcher power = POWER.matcher(text);
        StringBuilder written = new StringBuilder();
        while (power.find()) {
            String exponent = requireNonNull(power.group(2))
                    .chars()
                    .mapToObj(digit -> String.valueOf(SUPERSCRIPTS.indexOf(digit)))
                    .collect(Collectors.joining());
            power.appendReplacement(written, power.group(1) + "^" + exponent);
        }
        return power.appendTail(written).toString();
    }

    private static String inDollars(String text) {
        Matcher price = DOLLARS_AND_CENTS.matcher(text);
        StringBuilder written = new StringBuilder();
        while (price.find()) {
            String dollars = price.group(1) == null ? price.group(2) : price.group(1);
            String cents = (price.end(3) - price.start(3) == 1 ? "0" : "") + price.group(3);
            price.appendReplacement(written, Matcher.quoteReplacement("$" + dollars + "." + cents));
        }
        return price.appendTail(written).toString();
    }

    private static String ungrouped(String text) {
        Matcher number = GROUPED.matcher(text);
        StringBuilder written = new StringBuilder();
        while (number.find()) {
            String digits = requireNonNull(number.group(2));
            boolean isIndian = digits.startsWith("₹") || digits.startsWith("R");
            String plain = isIndian
                    ? digits.replaceAll("[^0-9]", "")
                    : digits.replaceAll("[._' ]", "").replace(',', '.');
            number.appendReplacement(written, Matcher.quoteReplacement(number.group(1) + plain + number.group(3)));
        }
        return number.appendTail(written).toString();
    }
}
