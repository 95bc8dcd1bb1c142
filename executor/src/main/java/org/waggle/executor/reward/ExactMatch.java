package org.waggle.executor.reward;

import java.util.Set;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.recipe.Later;
import org.waggle.common.spi.CompletionReward;

/** Scores 1 if the completion equals the ground truth, ignoring surrounding whitespace, else 0. */
@Doc("Returns 1 if the completion equals the ground truth, ignoring surrounding whitespace, else 0.")
public record ExactMatch(
        @Later
        @Default("false")
        @Doc("Whether a ground truth that is a list of strings must be written whole. Otherwise any item also matches.")
        boolean wholeList)
        implements CompletionReward {
    /** Accepts any of the {@link AcceptedAnswers}. */
    public ExactMatch() {
        this(false);
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of("answer");
    }

    @Override
    public double score(Problem problem, Completion completion) {
        String answer = problem.answerFor("exact-match").strip();
        String text = completion.text().strip();
        return text.equals(answer)
                        || (!wholeList && AcceptedAnswers.listed(answer).contains(text))
                ? 1
                : 0;
    }
}
