package org.waggle.executor.score.reward.math;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.waggle.common.data.Reasoning;
import org.waggle.executor.score.reward.AnswerTag;
import org.waggle.executor.score.reward.math.MathExpression.Words;

/**
 * Extracts the final answer that follows any reasoning block. It tries, in order: the last box; the last line that
 * starts with GSM8K's {@code ####}; the whole text if it is only math; an announced answer; the last formula or number;
 * the text as plain words. At most 10,000 characters are read. The search uses RE2 patterns, because policy output is
 * untrusted.
 */
final class AnswerFinder {
    private static final Pattern MARKED = Pattern.compile("(?m)^[ \\t]*####[ \\t]*(\\S[^\\n]*)$");

    /** A leading label, as in {@code A: 42}. */
    private static final Pattern LABEL = Pattern.compile("^[A-Za-z]{1,10}:\\s+");

    /** Maximum number of characters to search. */
    private static final int LONGEST = 10_000;

    private static final char HIDDEN = '\u0001';

    private AnswerFinder() {}

    /** Returns the text after any reasoning block, narrowed to the last answer tag if there is one. */
    static String answering(String text) {
        String after = Reasoning.after(text);
        String value = after.isBlank() ? text : after;
        return AnswerTag.last(value).orElse(value).strip();
    }

    /** Finds and parses the final answer in a result of {@link #answering}. */
    static MathExpression find(String text) {
        String answer = WrittenNumbers.inDigits(end(text)).strip();
        return Boxes.last(answer)
                .or(() -> marked(answer))
                .or(() -> bare(answer))
                .or(() -> inProse(answer))
                .orElseGet(() -> new Words(Announcement.words(answer)));
    }

    /** Truncates a long text to a window around its last LaTeX box or, without a box, to its final characters. */
    static String end(String text) {
        if (text.length() <= LONGEST) {
            return text;
        }
        int box = Math.max(text.lastIndexOf("\\boxed{"), text.lastIndexOf("\\fbox{"));
        int from = box < 0 ? text.length() - LONGEST : Math.max(0, box - LONGEST / 2);
        int line = text.indexOf('\n', from);
        int start = line >= 0 && line < from + LONGEST / 4 ? line : from;
        return text.substring(start, Math.min(text.length(), start + LONGEST));
    }

    /** Parses the last {@code ####} line that is not a Markdown heading. */
    private static Optional<MathExpression> marked(String text) {
        Optional<MathExpression> last = Optional.empty();
        Matcher line = MARKED.matcher(text);
        while (line.find()) {
            String marked = line.group(1);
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
