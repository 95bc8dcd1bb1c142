package org.waggle.executor.score.reward.answer;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads an English number word up to twenty that is a whole answer. Elsewhere it may be a pronoun, a part of a larger
 * number, or beside the point, as in "the two sides differ".
 */
final class NumberWords {
    private static final List<String> WORDS = List.of(("zero one two three four five six seven eight nine ten eleven"
                    + " twelve thirteen fourteen fifteen sixteen seventeen eighteen nineteen twenty")
            .split(" "));

    /** A plural that does not scale the number before it. */
    private static final String THINGS =
            "(?!halves|thirds|quarters|dozens|tens|hundreds|thousands|[a-z]+(?:th|llion)s)[a-z]+s(?<!ss)";

    /** The word is group 1 in {@code There are three apples.}, and group 2 in {@code **Seven**.} */
    private static final Pattern ANSWER =
            Pattern.compile("(?i)[\\s:*]*+(?:there (?:are|were) (%1$s) %2$s|(%1$s))[\\s.!*]*+"
                    .formatted(String.join("|", WORDS), THINGS));

    private NumberWords() {}

    /** Returns the text with its answer in digits, if all of it, or all that it announces, is such a word. */
    static String inDigits(String text) {
        int from = Math.max(0, StatedAnswer.endOfAnnouncement(text));
        Matcher answer = ANSWER.matcher(text).region(from, text.length());
        if (!answer.matches()) {
            return text;
        }
        String word = answer.group(answer.group(1) == null ? 2 : 1);
        return (text.substring(0, from) + " " + WORDS.indexOf(word.toLowerCase(Locale.ROOT))).strip();
    }
}
