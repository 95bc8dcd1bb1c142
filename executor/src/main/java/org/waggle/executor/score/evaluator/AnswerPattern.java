package org.waggle.executor.score.evaluator;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.List;
import java.util.Optional;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.Check;
import org.waggle.executor.score.reward.math.DistinctAnswers;

/** Reads the answers with which completions vote: their final answers, or the matches of a regular expression. */
public final class AnswerPattern {
    /** The description of the recipe key. */
    public static final String DOC = "RE2 regular expression that extracts the answer: the last non-empty match, or its"
            + " first capture group. Without one, final answers are compared: JSON by value, math as by the reward math, and other text without letter case.";

    private AnswerPattern() {}

    /** Rejects an invalid regular expression. */
    public static void check(String expression) {
        try {
            Pattern.compile(expression);
        } catch (PatternSyntaxException e) {
            Check.that(false, "answer", expression, "must be a regular expression: " + e.getDescription());
        }
    }

    /**
     * Returns each completion's answer, if it has one, as a text that is equal for equal answers.
     *
     * @param expression one that {@link #check} has accepted; empty for the final answers
     */
    public static List<Optional<String>> answers(String expression, Problem problem, List<Completion> completions) {
        if (expression.isEmpty()) {
            return completions.stream().map(new DistinctAnswers(problem)::of).toList();
        }
        Pattern pattern = Pattern.compile(expression);
        return completions.stream().map(each -> last(pattern, each.text())).toList();
    }

    private static Optional<String> last(Pattern pattern, String text) {
        Matcher matcher = pattern.matcher(text);
        String last = "";
        while (matcher.find()) {
            String found = matcher.groupCount() > 0 ? matcher.group(1) : matcher.group();
            last = found == null || found.isBlank() ? last : found.strip();
        }
        return last.isEmpty() ? Optional.empty() : Optional.of(last);
    }
}
