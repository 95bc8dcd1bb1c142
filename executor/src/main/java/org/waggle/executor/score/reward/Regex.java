package org.waggle.executor.score.reward;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.Set;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.CompletionVerifier;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;

/**
 * Scores 1 if the completion matches a regular expression, else 0. Uses RE2, which takes linear time on any input but
 * has no backreferences or lookaround.
 */
@Doc(
        "Returns 1 if the completion matches a regular expression, else 0. Reasoning is left out, unless the pattern names one of its tags.")
public record Regex(
        @Doc("Pattern in RE2 syntax. A leading (?s) lets '.' match newlines; (?i) ignores case.")
        String pattern,

        @Default("part") @Doc("Match mode: whole requires a full match; part searches anywhere in the completion.")
        Extent extent,

        @Default("zero") @Doc(UnfinishedReasoning.DOC) UnfinishedReasoning unfinishedReasoning)
        implements CompletionVerifier {
    /** Matches the end of a reasoning tag, as a pattern writes it. */
    private static final Pattern REASONING_TAG =
            Pattern.compile("(?i)(?:think|thinking|reasoning|thought|channel)[)|\\\\]*[>\\]]");

    /** How much of the completion must match. */
    public enum Extent {
        WHOLE,
        PART
    }

    /** Compiles the pattern, to reject an invalid one early. */
    public Regex {
        try {
            Pattern.compile(pattern);
        } catch (PatternSyntaxException e) {
            Check.that(false, "pattern", pattern, "must be an RE2 regular expression: " + e.getDescription());
        }
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of();
    }

    @Override
    public boolean readsReasoning() {
        return REASONING_TAG.matcher(pattern).find();
    }

    @Override
    public double verify(Problem problem, Completion completion) {
        Pattern compiled = Pattern.compile(pattern);
        boolean matches = extent == Extent.WHOLE
                ? compiled.matches(completion.text())
                : compiled.matcher(completion.text()).find();
        return matches ? 1 : 0;
    }
}
