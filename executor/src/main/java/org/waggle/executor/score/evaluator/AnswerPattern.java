package org.waggle.executor.score.evaluator;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.Optional;
import org.waggle.common.failure.Check;

/** Extracts a completion's answer: the last non-blank match of a regular expression, or of its first capture group. */
public final class AnswerPattern {
    private final Pattern pattern;

    /** Compiles an expression that {@link #check} has accepted. */
    public AnswerPattern(String expression) {
        this.pattern = Pattern.compile(expression);
    }

    /** Rejects an invalid regular expression. */
    public static void check(String expression) {
        try {
            Pattern.compile(expression);
        } catch (PatternSyntaxException e) {
            Check.that(false, "answer", expression, "must be a regular expression: " + e.getDescription());
        }
    }

    /** Returns a completion's answer, if any, without surrounding whitespace. */
    public Optional<String> last(String text) {
        Matcher matcher = pattern.matcher(text);
        String last = "";
        while (matcher.find()) {
            String found = matcher.groupCount() > 0 ? matcher.group(1) : matcher.group();
            last = found == null || found.isBlank() ? last : found.strip();
        }
        return last.isEmpty() ? Optional.empty() : Optional.of(last);
    }
}
