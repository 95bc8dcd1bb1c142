package org.waggle.executor.score.reward.math;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.waggle.executor.score.reward.answer.Exclusions;

/** Extracts answers from LaTeX {@code \boxed} and {@code \fbox} commands. */
final class Boxes {
    /** Maximum length of a box in characters; longer ones are ignored. */
    private static final int LONGEST = 2000;

    private static final Pattern BOX = Pattern.compile("\\\\f?boxe?d?\\{");

    /** Whitespace, punctuation and delimiters that may follow a final box. */
    private static final Pattern ENDING = Pattern.compile("(?:[\\s$.*]|\\\\[)\\]])*");

    private Boxes() {}

    /** Returns the box's content if the text has exactly one box and ends with it. */
    static Optional<String> only(String text) {
        Matcher box = BOX.matcher(text);
        if (!box.find()) {
            return Optional.empty();
        }
        int close = closing(text, box.end() - 1);
        return close >= 0
                        && ENDING.matches(text.substring(close + 1))
                        && !Exclusions.excludesBox(text, box.start(), close + 1)
                ? Optional.of(text.substring(box.end(), close))
                : Optional.empty();
    }

    /** Parses the last box, along with any earlier ones in the same multi-part answer. */
    static Optional<MathExpression> last(String text) {
        List<Candidate> boxes = new ArrayList<>();
        Matcher box = BOX.matcher(text);
        int from = 0;
        while (box.find(from)) {
            int close = closing(text, box.end() - 1);
            from = close < 0 ? box.end() : close + 1;
            if (close >= 0) {
                String inside = text.substring(box.end(), close);
                int end = from;
                boxes.add(new Candidate(
                        box.start(), end, () -> Optional.of(Suffix.applied(Latex.read(inside), text, end))));
            }
        }
        List<Candidate> relevant = boxes.stream()
                .filter(each -> !Exclusions.excludesBox(text, each.start(), each.end()))
                .toList();
        return Parts.last(text, relevant);
    }

    /** Whether a box begins at a character offset. */
    static boolean beginsAt(String text, int offset) {
        return text.startsWith("\\boxed{", offset) || text.startsWith("\\fbox{", offset);
    }

    /** Returns the index of the matching closing brace; -1 if it is missing or too far away. */
    private static int closing(String text, int open) {
        int depth = 0;
        for (int i = open; i < Math.min(text.length(), open + LONGEST); i++) {
            char c = text.charAt(i);
            boolean isEscaped = text.charAt(i - 1) == '\\';
            depth += isEscaped ? 0 : c == '{' ? 1 : c == '}' ? -1 : 0;
            if (depth == 0) {
                return i;
            }
        }
        return -1;
    }
}
