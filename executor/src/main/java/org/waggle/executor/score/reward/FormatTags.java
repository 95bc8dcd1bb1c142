package org.waggle.executor.score.reward;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.CompletionVerifier;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;

/**
 * Scores 1 if the completion is {@code <a>…</a><b>…</b>} for the tags a, b, …, each once and in order, with only
 * whitespace outside them; else 0. Tags that the prompt left open count as the start of the completion. Paper:
 * "DeepSeek-R1" (arXiv:2501.12948), format reward.
 */
@Doc("Format reward: 1 if the completion consists of the given tags, each opened and closed once and in"
        + " order, else 0. A tag that ends the prompt counts as opened.")
public record FormatTags(
        @Default("[think, answer]") @Doc("Tag names in order, such as [think, answer].")
        List<String> tags,

        @Default("zero") @Doc(UnfinishedReasoning.DOC) UnfinishedReasoning unfinishedReasoning)
        implements CompletionVerifier {
    public FormatTags {
        tags = List.copyOf(tags);
        Check.that(!tags.isEmpty(), "tags", tags, "must name at least one tag");
        Check.that(tags.stream().distinct().count() == tags.size(), "tags", tags, "must be unique");
        for (String tag : tags) {
            Check.that(tag.matches("[A-Za-z][A-Za-z0-9_-]*"), "tags", tag, "must be letters, digits, '_', '-'");
        }
    }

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
        String text = opened(completion) + completion.text();
        int end = 0;
        for (String tag : tags) {
            int open = uniqueIndex(text, "<" + tag + ">");
            int close = uniqueIndex(text, "</" + tag + ">");
            if (open < end || close < open || !text.substring(end, open).isBlank()) {
                return 0;
            }
            end = close + tag.length() + 3;
        }
        return text.substring(end).isBlank() ? 1 : 0;
    }

    /**
     * Returns the opening tags that the prompt left unclosed, concatenated in order. Only this reward's tags count,
     * since a chat template may open other tags around each turn.
     */
    private String opened(Completion completion) {
        String opened = completion.extra().getOrDefault(Completion.OPENED, "");
        return tags.stream()
                .map("<%s>"::formatted)
                .filter(opened::contains)
                .sorted(Comparator.comparingInt(opened::indexOf))
                .collect(Collectors.joining());
    }

    /** Returns the tag's index, or -1 unless it occurs exactly once. */
    private static int uniqueIndex(String text, String tag) {
        int first = text.indexOf(tag);
        return first == text.lastIndexOf(tag) ? first : -1;
    }
}
