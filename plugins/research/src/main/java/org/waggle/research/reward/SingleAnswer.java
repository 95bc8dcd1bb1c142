package org.waggle.research.reward;

import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.spi.CompletionVerifier;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;

/**
 * The format gate of SPARK (arXiv:2512.03244): 1 if the completion ends with its only answer block, and its only
 * {@code \boxed} is inside that block; else 0. A policy cannot then append a second solution that a learned reward
 * would judge in place of the first.
 */
@Doc("Format reward: 1 if the completion ends with its only <answer> block, which contains its only \\boxed, else 0.")
public record SingleAnswer(
        @Default("zero") @Doc(UnfinishedReasoning.DOC) UnfinishedReasoning unfinishedReasoning)
        implements CompletionVerifier {
    private static final List<String> MARKERS = List.of("<answer>", "\\boxed", "</answer>");
    private static final Pattern MARKER =
            Pattern.compile(MARKERS.stream().map(Pattern::quote).collect(Collectors.joining("|")));

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of();
    }

    @Override
    public boolean readsReasoning() {
        return true;
    }

    @Override
    public double verify(Problem problem, Completion completion) {
        String text = completion.text().strip();
        List<String> found =
                MARKER.matcher(text).results().map(MatchResult::group).toList();
        return found.equals(MARKERS) && text.endsWith("</answer>") ? 1 : 0;
    }
}
