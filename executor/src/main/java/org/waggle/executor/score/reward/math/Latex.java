package org.waggle.executor.score.reward.math;

import static java.util.Objects.requireNonNull;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.List;
import java.util.Optional;
import org.waggle.executor.score.reward.answer.Exclusions;
import org.waggle.executor.score.reward.math.MathExpression.Items;
import org.waggle.executor.score.reward.math.MathExpression.Words;

/** Parses the content of one formula or box. */
final class Latex {
    /** A number followed by words or a unit abbreviation. */
    private static final Pattern WITH_UNIT = Pattern.compile("-?(?:\\\\?\\$)?[0-9][0-9.,:]*\\s+"
            + "(?:[A-Za-z]{3,}|cm|mm|km|kg|mg|ml|ft|oz|lb|mi|hr|[ap]\\.?m|m|g|s|L)(?:\\^?[1-9]|[²³])?"
            + "(?:[ ./-]+[A-Za-z]+(?:\\^?[1-9]|[²³])?)*");

    private static final Pattern PRICE = Pattern.compile("-?\\\\?\\$\\s*[0-9][0-9.,]*(?:[kKmMbB]n?)?");

    /** A multiple-choice letter before its value: {@code B. 12}, {@code \textbf{(B) }12}. */
    private static final Pattern CHOICE = Pattern.compile(
            "^(?:\\\\(?:text|textbf|mathrm|mathbf)\\{\\s*\\(?[A-E][.)]\\s*}|\\(?[A-E][.)]\\s)[\\s~]*([-0-9.$\\\\])");

    private static final Pattern MARKUP = Pattern.compile("[\\\\^_{}]");

    private static final Pattern SPACE = Pattern.compile("\\s|\\\\[,;:!]|\\\\left|\\\\right");

    private static final Pattern UNIT =
            Pattern.compile("\\s*(?:cm|mm|km|kg|ml|\\\\%)(?:\\s*\\^\\s*\\{?\\s*[23]\\s*}?)?\\s*");

    private static final Pattern ALIGNED = Pattern.compile(
            "(?s)\\\\begin\\{(?:aligned|align\\*?|split|gathered)}(.*)\\\\end\\{(?:aligned|align\\*?|split|gathered)}");
    private static final Pattern FIRST_SIGN = Pattern.compile("^\\s*=");

    private Latex() {}

    /** True for a formula that is the unit of the number before it. */
    static boolean isUnit(String latex) {
        return UNIT.matches(latex);
    }

    /** Parses a formula, falling back to plain words if it is not supported math. */
    static MathExpression read(String latex) {
        String value = CHOICE.matcher(withoutStop(lastLine(withoutStop(latex)))).replaceFirst("$1");
        String text = Remarks.withoutCheck(value);
        return (isWithUnit(text) ? PlainNumbers.first(text) : isSentence(text) ? only(text) : MathParser.parse(text))
                .orElseGet(() -> new Words(SPACE.matcher(text).replaceAll("")));
    }

    private static boolean isSentence(String text) {
        return text.indexOf(' ') > 0 && !MARKUP.matcher(text).find() && Prose.isIn(text);
    }

    /**
     * Returns a sentence's single number or list of numbers; empty if it has several unrelated ones, which is
     * ambiguous.
     */
    private static Optional<MathExpression> only(String text) {
        List<Candidate> numbers = PlainNumbers.in(text);
        List<Candidate> relevant = numbers.stream()
                .filter(number -> !Exclusions.excludes(text, number.start(), number.end()))
                .toList();
        return Parts.last(text, relevant).filter(value -> numbers.size() == 1 || value instanceof Items);
    }

    /** Returns whether a text is a number with a unit or currency, such as {@code 5 apples} or {@code $5}. */
    static boolean isWithUnit(String text) {
        return WITH_UNIT.matches(text) || PRICE.matches(text);
    }

    /** Removes a trailing period, comma or semicolon. */
    static String withoutStop(String text) {
        String stripped = text.strip();
        boolean isSpace = stripped.endsWith("\\,") || stripped.endsWith("\\;");
        boolean isStopped = !isSpace && (stripped.endsWith(".") || stripped.endsWith(",") || stripped.endsWith(";"));
        return isStopped ? stripped.substring(0, stripped.length() - 1).strip() : stripped;
    }

    /** Returns the last line of an aligned environment, which holds the result. */
    private static String lastLine(String text) {
        Matcher lines = ALIGNED.matcher(text);
        if (!lines.matches()) {
            return text;
        }
        String all = requireNonNull(lines.group(1));
        int end = all.lastIndexOf("\\\\");
        return FIRST_SIGN
                .matcher((end < 0 ? all : all.substring(end + 2)).replace("&", ""))
                .replaceFirst("");
    }
}
