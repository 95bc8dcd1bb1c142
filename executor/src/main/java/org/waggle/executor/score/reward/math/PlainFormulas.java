package org.waggle.executor.score.reward.math;

import static java.util.Objects.requireNonNull;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.waggle.executor.score.reward.math.MathExpression.Words;

/**
 * Finds plain-text formulas such as {@code x > 3}, {@code y = 2x + 3}, {@code 2*sqrt(3)}, {@code {1, 3}} and {@code 3
 * to 5}. An unparseable one is kept as words, so that a number inside it is not mistaken for the answer.
 */
final class PlainFormulas {
    private static final String NUMBER = "[0-9]+(?:[.,][0-9]+)*";
    private static final String FUNCTION = "(?:sqrt|sin|cos|tan|ln|log)\\([^()\\n]{1,40}\\)";
    private static final String TERM =
            "-?(?:(?:%1$s ?)?(?:%2$s|[A-Za-z])(?:\\^%1$s)?|%1$s(?:\\^%1$s)?)".formatted(NUMBER, FUNCTION);
    private static final String RELATION = "<=|>=|!=|[<>≤≥≡≠]";

    private static final Pattern FORMULA = Pattern.compile(
            "(?:^|[\\s(:*])((?:%1$s)(?: ?(?:%2$s|[-+*/=]) ?(?:%1$s))*(?: ?\\(mod [0-9]+\\))?)(?:[\\s.,;:!?)*]|$)"
                    .formatted(TERM, RELATION));

    /**
     * Matches formulas that must be read as a whole: relations other than equations, function calls, and formulas whose
     * last side combines a variable with an operator.
     */
    private static final Pattern WHOLE = Pattern.compile(
            "%s|[a-z]\\(|(?:^|=)[^=]*(?:[a-zA-Z][^=]*[-+*/][^=]*|[-+*/][^=]*[a-zA-Z][^=]*)$".formatted(RELATION));

    /**
     * Matches the equation of a line or curve with a constant right side, such as {@code 2x - 5y = 7} or {@code x - 3 =
     * 0}. Other letters may be units, and other equations are usually steps of a calculation.
     */
    private static final Pattern IMPLICIT =
            Pattern.compile("[^=]*(?:(?:x[^=]*y|y[^=]*x)[^=]*= ?-?[0-9]+|[xy][^=]*[-+] ?[0-9]+ ?= ?0)");

    /** What follows a complete equation, unlike a unit or a word such as "million". */
    private static final Pattern END_OF_CLAUSE = Pattern.compile("^(?:[.,;:]?(?:\\n|$)|[.,;:] | (?:or|and) )");

    private static final int LONGEST_END = 5;

    /** Text that only looks like a formula, as in {@code Plan B - 5 dollars} and {@code 12 m/s}. */
    private static final Pattern NO_FORMULA =
            Pattern.compile("[A-Zai] ?- ?%1$s|(?:.*[^0-9.,])?%1$s ?[mgLl]/[smhd](?:\\^2)?".formatted(NUMBER));

    private static final Pattern SET = Pattern.compile("(?:^|[\\s:=(*])(\\\\?\\{[^{}\\n$]{1,60},[^{}\\n$]{1,60}})");

    private static final Pattern RANGE =
            Pattern.compile("(?:^|[\\s(:*])(\\$?(%1$s) to \\$?(%1$s))(?:[^0-9:/]|$)".formatted(NUMBER));

    /**
     * Matches phrases such as "rose from", which introduce a change rather than a range. In {@code It rose from 20 to
     * 50}, the answer is 50.
     */
    private static final Pattern CHANGED =
            Pattern.compile("(?i)(?:rose|rises|fell|falls|went|goes|grew|grows|dropped|drops|raised|reduced|changed"
                    + "|increased?s?|decreased?s?|up|down)\\s+from\\s+$");

    private static final int LONGEST_CHANGE = 20;

    private static final Pattern NAME = Pattern.compile("(sqrt|sin|cos|tan|ln|log)\\(");

    private PlainFormulas() {}

    /** Returns all formulas, sets and ranges in a text. */
    static List<Candidate> in(String text) {
        List<Candidate> found = new ArrayList<>();
        Matcher formula = FORMULA.matcher(text);
        for (int from = 0; formula.find(from); from = formula.end(1)) {
            String written = requireNonNull(formula.group(1));
            String after = text.substring(formula.end(1), Math.min(text.length(), formula.end(1) + LONGEST_END));
            boolean isWhole = WHOLE.matcher(written).find()
                    || (IMPLICIT.matches(written)
                            && END_OF_CLAUSE.matcher(after).find());
            if (isWhole && !NO_FORMULA.matches(written)) {
                found.add(new Candidate(formula.start(1), formula.end(1), () -> Optional.of(read(written))));
            }
        }
        Matcher set = SET.matcher(text);
        while (set.find()) {
            String written = requireNonNull(set.group(1));
            found.add(new Candidate(set.start(1), set.end(1), () -> Optional.of(read(written))));
        }
        Matcher range = RANGE.matcher(text);
        while (range.find()) {
            int start = range.start(1);
            MathExpression words = new Words(range.group(2) + "-" + range.group(3));
            if (!CHANGED.matcher(text.substring(Math.max(0, start - LONGEST_CHANGE), start))
                    .find()) {
                found.add(new Candidate(start, range.end(1), () -> Optional.of(words)));
            }
        }
        return found;
    }

    private static MathExpression read(String written) {
        return MathParser.parse(NAME.matcher(written).replaceAll("\\\\$1("))
                .orElseGet(() -> new Words(written.replace(" ", "")));
    }
}
