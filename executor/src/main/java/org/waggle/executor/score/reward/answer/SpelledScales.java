package org.waggle.executor.score.reward.answer;

import java.math.BigDecimal;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Expands scale words, as in {@code 4.6 million} and {@code $46$\text{ thousand}}. Those that follow anything but a
 * plain number, such as a fraction, are left to {@link #zerosAt}.
 */
public final class SpelledScales {
    private static final String BEFORE = "(?<=^|[\\s({=*:\\]$€£¥₹-]|" + Characters.FOREIGN + ")";
    private static final String NUMBER = "(?<number>[0-9]{1,3}(?:[ ,][0-9]{3}){1,9}(?:\\.[0-9]{1,30})?"
            + "|[0-9]{1,30}(?:\\.[0-9]{1,30}|,[0-9]{1,2})?|\\.[0-9]{1,30})";
    private static final String CLOSING = "(?<closing>\\$\\$?|\\\\\\)|\\*\\*|)";
    private static final String SPACE = "(?:\\s|~|\\\\[ ,;:!]){0,20}+";
    private static final String OPENING = "(?<opening>\\\\(?:text|textbf|textrm|mathrm|mbox)\\{|)\\s{0,20}+";
    private static final Pattern WORD =
            Pattern.compile("(?!" + AnswerWords.any("unit") + ")" + AnswerWords.inAnyCase("scale"));

    /** One to four consecutive scale words, as in "hundred thousand", but not in "hundred-dollar bills". */
    private static final Pattern WORDS = Pattern.compile("(?<words>%1$s(?:\\s?%1$s){0,3})(?!-)".formatted(WORD));

    private static final Pattern SPELLED = Pattern.compile(BEFORE + NUMBER + CLOSING + SPACE + OPENING + WORDS);

    /** A smaller term of the same number, as in {@code 1万5000} and {@code 3억 5000만}. */
    private static final Pattern REST = Pattern.compile(
            "(?<=[\\p{IsHan}\\p{IsHangul}])(?: (?=[0-9]{1,4}%s))?(?<number>[0-9]{1,4})(?:%s)?".formatted(WORD, WORDS));

    private SpelledScales() {}

    /** Returns the text with scale words expanded into digits. */
    static String inDigits(String text) {
        Matcher spelled = SPELLED.matcher(text);
        Matcher rest = REST.matcher(text).useTransparentBounds(true);
        StringBuilder written = new StringBuilder();
        int done = 0;
        while (spelled.find(done)) {
            written.append(text, done, spelled.start());
            BigDecimal value = value(spelled);
            for (done = spelled.end(); rest.region(done, text.length()).lookingAt(); done = rest.end()) {
                value = value.add(value(rest));
            }
            written.append(value.toPlainString()).append(spelled.group("closing"));
            // A LaTeX text command that held only scale words is dropped.
            if (!spelled.group("opening").isEmpty() && text.startsWith("}", done)) {
                done++;
            } else {
                written.append(spelled.group("opening"));
            }
        }
        return written.append(text, done, text.length()).toString();
    }

    private static BigDecimal value(Matcher term) {
        String digits = term.group("number").replaceAll("[ ,](?=[0-9]{3})", "").replace(',', '.');
        return new BigDecimal(digits).scaleByPowerOfTen(zerosAt(Objects.toString(term.group("words"), "")));
    }

    /** Returns the power of ten of the scale words that begin a text, such as 6 for "million", or 0 without any. */
    public static int zerosAt(String text) {
        Matcher words = WORDS.matcher(text);
        return words.lookingAt()
                ? WORD.matcher(words.group())
                        .results()
                        .mapToInt(word -> AnswerWords.zeros(word.group()))
                        .sum()
                : 0;
    }
}
