package org.waggle.executor.reward.math;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.List;
import java.util.Optional;
import org.waggle.executor.reward.math.MathExpression.Items;
import org.waggle.executor.reward.math.MathExpression.Words;

/** The text of one formula or box. */
final class Latex {
    /** Words behind a number, or letters that are used as units. */
    private static final Pattern WITH_UNIT = Pattern.compile("-?(?:\\\\?\\$)?[0-9][0-9.,:]*\\s+"
            + "(?:[A-Za-z]{3,}|cm|mm|km|kg|mg|ml|ft|oz|lb|mi|hr|[ap]\\.?m|m|g|s|L)(?:\\^?[1-9]|[²³])?"
            + "(?:[ ./-]+[A-Za-z]+(?:\\^?[1-9]|[²³])?)*");

    private static final Pattern PRICE = Pattern.compile("-?\\\\?\\$\\s*[0-9][0-9.,]*(?:[kKmMbB]n?)?");

    /** The letter of a choice before its value: {@code B. 12}, {@code \textbf{(B) }12}. */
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

    /** What it says; words if it isn't mathematics as far as we read it. */
    static MathExpression read(String latex) {
        String value = CHOICE.matcher(withoutStop(lastLine(withoutStop(latex)))).replaceFirst("$1");
        String text = Remarks.withoutCheck(value);
        return (isWithUnit(text) ? PlainNumbers.first(text) : isSentence(text) ? only(text) : MathParser.parse(text))
                .orElseGet(() -> new Words(SPACE.matcher(text).replaceAll("")));
    }

    private static boolean isSentence(String text) {
        return text.indexOf(' ') > 0 && !MARKUP.matcher(text).find() && Prose.isIn(text);
    }

    /** All numbers of a sentence, if they are one or joined: of others, nobody knows which is meant. */
    private static Optional<MathExpression> only(String text) {
        List<Candidate> numbers = PlainNumbers.in(text);
        List<Candidate> meant = numbers.stream()
                .filter(number -> !Exclusions.excludes(text, number))
                .toList();
        return Parts.last(text, meant).filter(value -> numbers.size() == 1 || value instanceof Items);
    }

    /** True for {@code 5 apples} and {@code $5}. */
    static boolean isWithUnit(String text) {
        return WITH_UNIT.matches(text) || PRICE.matches(text);
    }

    /** Without the stop or comma that belongs to the sentence, not the number. */
    static String withoutStop(String text) {
        String stripped = text.strip();
        boolean isSpace = stripped.endsWith("\\,") || stripped.endsWith("\\;");
        boolean isStopped = !isSpace && (stripped.endsWith(".") || stripped.endsWith(",") || stripped.endsWith(";"));
        return isStopped ? stripped.substring(0, stripped.length() - 1).strip() : stripped;
    }

    /** The last line of several that are aligned, which has the result. */
    private static String lastLine(String text) {
        Matcher lines = ALIGNED.matcher(text);
        if (!lines.matches()) {
            return text;
        }
        String all = lines.group(1);
        int end = all.lastIndexOf("\\\\");
        return FIRST_SIGN
                .matcher((end < 0 ? all : all.substring(end + 2)).replace("&", ""))
                .replaceFirst("");
    }
}
