package org.waggle.executor.score.reward;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.spi.CompletionVerifier;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;

@Doc("Returns 1 if the completion equals the ground truth, ignoring surrounding whitespace, else 0.")
public record ExactMatch(
        @Default("false")
        @Doc("Whether any item of a ground truth that is a list of strings matches, and not only the whole list.")
        boolean anyListed,

        @Default("zero") @Doc(UnfinishedReasoning.DOC) UnfinishedReasoning unfinishedReasoning,

        @Default("false")
        @Doc("Whether to ignore letter case and a final period or exclamation mark, so that 'Yes.' matches 'yes'.")
        boolean normalize)
        implements CompletionVerifier {

    /** A text of only a mark keeps it, or an empty completion would match. */
    private static final Pattern FINAL_MARK = Pattern.compile("(?<=.)[.!]\\z");

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of("answer");
    }

    @Override
    public double verify(Problem problem, Completion completion) {
        String answer = problem.answerFor("exact-match").strip();
        Stream<String> listed = anyListed ? AcceptedAnswers.listed(answer).stream() : Stream.empty();
        String text = compared(completion.text().strip());
        return Stream.concat(Stream.of(answer), listed).map(this::compared).anyMatch(text::equals) ? 1 : 0;
    }

    private String compared(String text) {
        return normalize ? FINAL_MARK.matcher(text.toLowerCase(Locale.ROOT)).replaceFirst("") : text;
    }
}
