package org.waggle.executor.reward;

import java.util.Set;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.spi.CompletionReward;

/** Scores 1 if the completion equals the ground truth, ignoring surrounding whitespace, else 0. */
@Doc("Returns 1 if the completion equals the ground truth, ignoring surrounding whitespace, else 0.")
public record ExactMatch() implements CompletionReward {
    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of("answer");
    }

    @Override
    public double score(Problem problem, Completion completion) {
        String answer = problem.answerFor("exact-match").strip();
        return completion.text().strip().equals(answer) ? 1 : 0;
    }
}
