package org.waggle.executor.score.reward.math;

import static java.util.Objects.requireNonNull;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.waggle.executor.score.reward.math.MathExpression.Call;
import org.waggle.executor.score.reward.math.MathExpression.Words;

/**
 * Finds numbers and calculations such as {@code 3/4} in plain text, with thousands separators, percent signs,
 * currencies and bases. Skips digits that belong to a name, a date or an exponent.
 */
final class PlainNumbers {
    private static final String SIGNS = "+\\-*×/^()÷";
    private static final String THOUSANDS = "[1-9][0-9]{0,2}(?:[ ,][0-9]{3})+(?:\\.[0-9]+)?";

    private static final Pattern CALCULATION = Pattern.compile(
            "(?:^|[\\s=:])(?:\\*\\*)?(-?\\(?-?[0-9][0-9. \\t%1$s]*[%1$s][0-9. \\t%1$s]+\\)?)(?:\\*\\*)?(?:[.,:\\s)$]|$)"
                    .formatted(SIGNS));
    private static final Pattern NUMBER = Pattern.compile("([0-9]+:[0-9]+|" + THOUSANDS
            + "|(?:[0-9]+[.,][0-9]+|\\.[0-9]+|√?[0-9]+)(?:[eE][+-]?[0-9]{1,3}\\b)?)"
            + "(?:(_\\{?[0-9]{1,2}}?|[xyzni]\\b|π|\\\\pi\\b|√[0-9]+|\\\\sqrt\\{[0-9]+})|([kK]|[mMbB]n?)\\b)?");

    /** Matches comma-separated values in brackets: the coordinates of a point, or an interval. */
    private static final Pattern TUPLE = Pattern.compile("[(\\[][^()\\[\\]\\n$]{1,60},[^()\\[\\]\\n$]{1,60}[)\\]]");

    /** A LaTeX fraction outside math delimiters. */
    private static final Pattern FRACTION = Pattern.compile("-?\\\\[dt]?frac\\{[^{}]{1,60}}\\{[^{}]{1,60}}");

    private static final Pattern DIGIT = Pattern.compile("[0-9]");

    /** A range such as {@code 10-12}, which is not a subtraction. */
    private static final Pattern RANGE = Pattern.compile("[0-9.]+-[0-9.]+");

    /** Characters that may prefix a number. */
    private static final String OPENING = "$€£¥₹*\\(\"'[>~≈";

    private static final Pattern CURRENCY = Pattern.compile("(?:^|[^A-Za-z])(?:USD|EUR|GBP|INR|Rs\\.?)$");

    /** A unary minus that is spelled out, or followed by a space. */
    private static final Pattern MINUS =
            Pattern.compile("(?i)(?:^|[^0-9\\s]\\s*)(?:minus|negative)\\s*$|(?:\\bis|=|:)\\s*-\\s+$");

    private static final int LONGEST_MINUS = 16;

    private final String text;

    private PlainNumbers(String text) {
        this.text = text;
    }

    /** Parses the first number or list of numbers in a text. */
    static Optional<MathExpression> first(String text) {
        return Parts.first(text, in(text));
    }

    /** Returns all numeric candidates in a text. */
    static List<Candidate> in(String text) {
        List<Candidate> candidates = new ArrayList<>();
        Matcher calculation = CALCULATION.matcher(text);
        int from = 0;
        while (calculation.find(from)) {
            String found = requireNonNull(calculation.group(1));
            int end = calculation.end(1);
            from = end;
            candidates.add(new Candidate(
                    calculation.start(1), end, () -> calculated(found).map(value -> Suffix.applied(value, text, end))));
        }
        Matcher fraction = FRACTION.matcher(text);
        while (fraction.find()) {
            String found = fraction.group();
            candidates.add(new Candidate(fraction.start(), fraction.end(), () -> MathParser.parse(found)));
        }
        Matcher tuple = TUPLE.matcher(text);
        while (tuple.find()) {
            String found = tuple.group();
            candidates.add(new Candidate(tuple.start(), tuple.end(), () -> tuple(found)));
        }
        PlainNumbers numbers = new PlainNumbers(text);
        Matcher number = NUMBER.matcher(text);
        while (number.find()) {
            numbers.candidate(number).ifPresent(candidates::add);
        }
        return candidates;
    }

    private static Optional<MathExpression> tuple(String found) {
        return DIGIT.matcher(found).find() && !Prose.isIn(found) ? MathParser.parse(found) : Optional.empty();
    }

    private static Optional<MathExpression> calculated(String found) {
        return RANGE.matches(found) ? Optional.of(new Words(found)) : MathParser.parse(Latex.withoutStop(found));
    }

    private Optional<Candidate> candidate(Matcher number) {
        int start = opening(number.start());
        boolean isNegative = start > 0 && text.charAt(start - 1) == '-' && (start == 1 || isApart(start - 1));
        int first = isNegative ? opening(start - 1) : start;
        if (first > 0 && !isApart(first)) {
            return Optional.empty();
        }
        String digits = (isNegative ? "-" : "") + number.group(1) + Objects.requireNonNullElse(number.group(2), "");
        String letters = Objects.requireNonNullElse(number.group(3), "");
        String before = text.substring(first, number.start());
        int end = number.end();
        return Optional.of(new Candidate(
                first,
                end,
                () -> MathParser.parse(digits)
                        .map(value -> letters.isEmpty()
                                ? Suffix.applied(value, text, end)
                                : Suffix.abbreviated(value, letters, before))
                        .map(value -> !isNegative && isMinus(first) ? Call.of("-", value) : value)
                        .map(value -> before.contains("$") ? Call.of(Units.DOLLARS, value) : value)));
    }

    /** Returns the start index of the currency symbols, brackets and other prefixes that end at {@code end}. */
    private int opening(int end) {
        int start = end;
        while (start > 0 && OPENING.indexOf(text.charAt(start - 1)) >= 0) {
            start--;
        }
        return start;
    }

    /** Returns whether the text at an index is separate from any preceding word, number or exponent. */
    private boolean isApart(int start) {
        char before = text.charAt(start - 1);
        boolean isHyphen = before == '-' && start > 1 && Character.isLetter(text.charAt(start - 2));
        boolean isPart = isHyphen || Character.isLetterOrDigit(before) || "_^./{}±√".indexOf(before) >= 0;
        return !isPart
                || text.charAt(start) == '$'
                || CURRENCY.matcher(text.substring(Math.max(0, start - 5), start))
                        .find();
    }

    private boolean isMinus(int start) {
        return MINUS.matcher(text.substring(Math.max(0, start - LONGEST_MINUS), start))
                .find();
    }
}
