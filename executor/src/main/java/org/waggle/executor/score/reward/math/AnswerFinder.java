package org.waggle.executor.score.reward.math;

import static java.util.Objects.requireNonNull;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.waggle.executor.score.reward.answer.FinalAnswer;
import org.waggle.executor.score.reward.math.MathExpression.Words;

/**
 * Extracts the final answer of a text. It tries, in order: the last box; the last line that starts with GSM8K's
 * {@code ####}; the whole text if it is only math; an announced answer; the last formula or number; the text as plain
 * words. The search uses RE2 patterns, because policy output is untrusted.
 */
final class AnswerFinder {
    private static final Pattern MARKED = Pattern.compile("(?m)^[ \\t]*####[ \\t]*(\\S[^\\n]*)$");

    /** A leading label, as in {@code A: 42}. */
    private static final Pattern LABEL = Pattern.compile("^[A-Za-z]{1,10}:\\s+");

    private static final char HIDDEN = '\u0001';

    private AnswerFinder() {}

    /** Finds and parses the final answer in a text that {@link FinalAnswer} has normalized. */
    static MathExpression find(String answer) {
        return Boxes.last(answer)
                .or(() -> marked(answer))
                .or(() -> bare(answer))
                .or(() -> inProse(answer))
                .orElseGet(() -> new Words(Announcement.words(answer)));
    }

    /** Returns whether a text has its answer in a box or on a {@code ####} line. */
    static boolean isMarked(String text) {
        return Boxes.last(text).or(() -> marked(text)).isPresent();
    }

    /** Parses the last {@code ####} line that is not a Markdown heading. */
    private static Optional<MathExpression> marked(String text) {
        Optional<MathExpression> last = Optional.empty();
        Matcher line = MARKED.matcher(text);
        while (line.find()) {
            String marked = requireNonNull(line.group(1));
            if (!Prose.isIn(marked)) {
                last = bare(marked).or(() -> inProse(marked));
            }
        }
        return last;
    }

    /** Parses a text that contains only math; empty for any other text. */
    static Optional<MathExpression> bare(String text) {
        String expression =
                Remarks.withoutCheck(LABEL.matcher(Latex.withoutStop(text)).replaceFirst(""));
        boolean isPrice = expression.startsWith("$") && expression.indexOf('$', 1) < 0;
        return expression.isEmpty() || isPrice || Prose.isIn(expression) || Latex.isWithUnit(expression)
                ? Optional.empty()
                : MathParser.parse(expression);
    }

    private static Optional<MathExpression> inProse(String text) {
        List<Candidate> candidates = Formulas.in(text);
        char[] left = text.toCharArray();
        for (Candidate formula : candidates) {
            Arrays.fill(left, formula.start(), formula.end(), HIDDEN);
        }
        String plain = new String(left);
        List<Candidate> all = new ArrayList<>(candidates);
        all.addAll(PlainNumbers.in(plain));
        all.addAll(PlainFormulas.in(plain));
        List<Candidate> relevant = Remarks.without(text, all);
        return Announcement.in(text, relevant).or(() -> Parts.last(text, relevant));
    }
}
