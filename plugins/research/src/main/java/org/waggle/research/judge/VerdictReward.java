package org.waggle.research.judge;

import java.util.Optional;
import java.util.Set;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.CompletionVerifier;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.score.reward.judge.GenerationResponse;
import org.waggle.executor.score.reward.judge.VerdictForm;
import org.waggle.executor.score.reward.judge.VerdictLine;

/**
 * Scores 1 if an LLM judge's verdict matches the ground truth. When it judges several completions, only the ranking
 * matters: each better one must be graded above each worse one.
 *
 * <p>Paper: the accuracy reward of DeepSeek-GRM (arXiv:2504.02495), with 0 in place of -1, which is equivalent under
 * normalized group-relative advantages.
 */
@Doc("Returns 1 if the completion ends with the correct verdict, else 0. Trains an LLM judge on the"
        + " judgements task.")
public record VerdictReward(
        @Default("yes-no")
        @Auto(Choice.VERDICT)
        @Doc("The judge's verdict format. auto takes it from the phase's task, an earlier phase or the recipe.")
        VerdictForm form,

        @Default("zero") @Doc(UnfinishedReasoning.DOC) UnfinishedReasoning unfinishedReasoning)
        implements CompletionVerifier {

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of("answer");
    }

    @Override
    public double verify(Problem problem, Completion completion) {
        String answer = problem.answerFor("verdict");
        VerdictLine line = new VerdictLine(form, answer.split(",", -1).length);
        double[] right = line.scores(new GenerationResponse(answer, ""))
                .orElseThrow(() -> RunException.input(
                        "Invalid answer: %s of problem %s (must be a verdict: %s)",
                        answer, problem.id(), form.formatInstruction()));
        Optional<double[]> said = line.scores(new GenerationResponse(completion.text(), ""));
        return said.isPresent() && agree(right, said.get()) ? 1 : 0;
    }

    /** Whether scores equal a single correct one, or rank several as the correct ones do. */
    static boolean agree(double[] right, double[] values) {
        if (right.length == 1) {
            return right[0] == values[0];
        }
        for (int better = 0; better < right.length; better++) {
            for (int worse = 0; worse < right.length; worse++) {
                if (right[better] > right[worse] && values[better] <= values[worse]) {
                    return false;
                }
            }
        }
        return true;
    }
}
