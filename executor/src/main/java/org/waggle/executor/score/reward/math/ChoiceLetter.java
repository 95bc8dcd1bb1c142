package org.waggle.executor.score.reward.math;

import static java.util.Objects.requireNonNull;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.Optional;
import org.waggle.executor.score.reward.answer.StatedAnswer;

/**
 * Finds the letter that answers a multiple-choice question. Unlike a value, a letter may be followed by the choice's
 * text, as in {@code B. 42}, and that text must not be taken for the answer.
 */
final class ChoiceLetter {
    private static final Pattern LETTER = Pattern.compile("[A-J]|\\([A-J]\\)");
    private static final Pattern MARKUP = Pattern.compile("\\\\(?:text|math)[a-z]*|\\\\[()\\[\\],; ]|[{}$~]|\\*\\*");
    private static final Pattern LEADING = Pattern.compile("(?s)\\s*\\(?([A-J])((?:[.):].*)?)\\s*");
    private static final Pattern ANNOUNCED = Pattern.compile("(?i:\\b(wrong |incorrect )?"
            + "(?:answer|(?:correct|right|best) (?:option|choice))\\s*(?:is\\b\\s*:?|:)\\s*(?:option |choice )?)"
            + "\\(?([A-J])\\b");

    /** What may follow a letter that is not an article, a pronoun or the start of a formula. */
    private static final Pattern ENDING = Pattern.compile("[ \\t\\r]*(?:$|\\n)|\\)|[.,;:!](?:\\s|$)"
            + "| +(?:because\\b|since\\b|as\\b|which\\b|\\(|—|- [A-Za-z]{2}|[^\\x00-\\x7F])| *</?[a-z]+>");

    /** A letter after a label on the last line, in a language whose words are unknown. */
    private static final Pattern LABELLED =
            Pattern.compile("(?:^|\\n)\\[?\\pL[\\pL\\pM ]{1,30}(?:\\]:?|:) *\\(?([A-J])\\)?\\.?\\s*$");

    private static final Pattern DENYING = Pattern.compile("(?i)\\b(?:wrong|incorrect|not|option|choice)\\b");

    private static final String ALTERNATIVE = "(?i:or|maybe|perhaps|possibly|be|it is|it['’]s|choose|pick)";

    /** A second choice: listed, offered as an alternative, or labelled as in a copy of the question. */
    private static final Pattern ANOTHER =
            Pattern.compile("^\\)?[\\s.,;/]*(?:and\\s+)?\\(?[A-J](?:[.,;)]|\\s*(?:$|<)| and| or)"
                    + "|\\b" + ALTERNATIVE + "\\s+(?:option |choice )?\\(?[A-J]\\b"
                    + "|(?:^|[^t\\s]|[^o]t)\\s+\\(?[A-J][.):]\\s+\\S");

    private ChoiceLetter() {}

    /** Whether a ground truth is the letter of a choice. */
    static boolean is(String reference) {
        return LETTER.matches(reference);
    }

    /**
     * Reduces a text to the letter that it states: in boxes, or else in the last announcement or at its start. Boxes
     * keep their surroundings, which may deny them. A text that states no single letter is returned unchanged.
     */
    static String narrowed(String text) {
        StringBuilder narrowed = new StringBuilder();
        int from = 0;
        Matcher box = StatedAnswer.BOX.matcher(text);
        while (box.find()) {
            Optional<String> letter = leading(plain(requireNonNull(box.group(1))));
            if (letter.isPresent()) {
                narrowed.append(text, from, box.start(1)).append(letter.get());
                from = box.end(1);
            }
        }
        return from > 0
                ? narrowed.append(text.substring(from)).toString()
                : stated(plain(text)).orElse(text);
    }

    private static String plain(String text) {
        return MARKUP.matcher(text).replaceAll("");
    }

    private static Optional<String> stated(String text) {
        int end = -1;
        Matcher announced = ANNOUNCED.matcher(text);
        while (announced.find()) {
            end = announced.group(1) == null ? announced.end() : end;
        }
        if (end < 0) {
            return leading(text).or(() -> labelled(text));
        }
        String rest = text.substring(end).lines().findFirst().orElse("");
        return Optional.of(text.substring(end - 1, end))
                .filter(letter -> ENDING.matcher(rest).lookingAt() && isAlone(rest));
    }

    private static Optional<String> leading(String text) {
        Matcher start = LEADING.matcher(text);
        return start.matches()
                        && ENDING.matcher(requireNonNull(start.group(2))).lookingAt()
                        && isAlone(requireNonNull(start.group(2)))
                ? Optional.of(requireNonNull(start.group(1)))
                : Optional.empty();
    }

    private static Optional<String> labelled(String text) {
        Matcher line = LABELLED.matcher(text);
        return line.find() && !DENYING.matcher(line.group()).find()
                ? Optional.of(requireNonNull(line.group(1)))
                : Optional.empty();
    }

    private static boolean isAlone(String rest) {
        return !ANOTHER.matcher(rest).find();
    }
}
