package org.waggle.executor.reward.math;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The boxes of a text, in which LaTeX puts its answer. */
final class Boxes {
    /** Longer ones aren't read. */
    private static final int LONGEST = 2000;

    private static final Pattern BOX = Pattern.compile("\\\\f?boxe?d?\\{");

    /** What may stand behind a box without changing what it says. */
    private static final Pattern ENDING = Pattern.compile("(?:[\\s$.*]|\\\\[)\\]])*");

    private Boxes() {}

    /** What is in the only box of a text that ends with it; empty if there is none such. */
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

    /** The last box, with those before it that are joined to it. */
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
        List<Candidate> meant = boxes.stream()
                .filter(each -> !Exclusions.excludesBox(text, each.start(), each.end()))
                .toList();
        return Parts.last(text, meant);
    }

    /** Whether a box begins at a character offset. */
    static boolean beginsAt(String text, int offset) {
        return text.startsWith("\\boxed{", offset) || text.startsWith("\\fbox{", offset);
    }

    /** Where the brace that is opened at a place is closed; -1 if it isn't, or too far away. */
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
