package org.waggle.executor.reward;

import java.util.Set;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.recipe.Later;
import org.waggle.common.spi.CompletionVerifier;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;

@Doc("Returns 1 if the completion equals the ground truth, ignoring surrounding whitespace, else 0.")
public record ExactMatch(
        @Later
        @Default("false")
        @Doc("Whether any item of a ground truth that is a list of strings matches, and not only the whole list.")
        boolean anyListed,

        @Later("score") @Default("zero") @Doc(UnfinishedReasoning.DOC)
        UnfinishedReasoning unfinishedReasoning)
        implements CompletionVerifier {

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of("answer");
    }

    @Override
    public double verify(Problem problem, Completion completion) {
        String answer = problem.answerFor("exact-match").strip();
        String text = completion.text().strip();
        return text.equals(answer)
                        || (anyListed && AcceptedAnswers.listed(answer).contains(text))
                ? 1
                : 0;
    }
}
