package org.waggle.research.judge;

import java.util.List;
import java.util.Optional;
import org.waggle.common.data.Group;
import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.executor.prompt.Transcript;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.score.reward.judge.GenerationResponse;
import org.waggle.executor.score.reward.judge.JudgeReward;
import org.waggle.executor.score.reward.judge.VerdictLine;

/**
 * A judge's prompt about completions whose correct verdict is known.
 *
 * @param prompt the text that the {@code judge} reward would send
 * @param verdict the correct last line
 * @param line its format
 */
record LabelledQuestion(String prompt, String verdict, VerdictLine line) {

    /**
     * Builds the judge's prompt and the correct verdict for a dataset's completions.
     *
     * @param rubric empty for none
     * @param scores the ground-truth scores, in [0, 1], [completions]
     */
    static LabelledQuestion of(
            JudgeReward judge, Problem problem, List<String> completions, String rubric, double... scores) {
        List<String> shown = completions.stream()
                .map(completion -> Transcript.completion(problem, completion))
                .toList();
        VerdictLine line = new VerdictLine(judge.verdict(), shown.size());
        return new LabelledQuestion(judge.text().of(problem, shown, rubric, line), line.text(scores), line);
    }

    /**
     * Returns two questions about the preference pair of a {@code score} phase: with the chosen completion shown first,
     * and shown last.
     *
     * @throws RunException if the group is not a preference pair
     */
    static List<LabelledQuestion> bothOrders(JudgeReward judge, Group pair, String rubric) {
        Preference texts = preference(pair);
        return List.of(
                of(judge, pair.problem(), List.of(texts.chosen(), texts.rejected()), rubric, 1, 0),
                of(judge, pair.problem(), List.of(texts.rejected(), texts.chosen()), rubric, 0, 1));
    }

    /**
     * Returns the chosen and rejected texts, or throws a {@link RunException} if the group is not a preference pair.
     */
    static Preference preference(Group pair) {
        List<String> labels = pair.completions().stream()
                .map(completion -> completion.extra().getOrDefault(RowTask.LABEL, ""))
                .toList();
        if (!labels.equals(List.of(RowTask.CHOSEN, RowTask.REJECTED))) {
            throw RunException.input(
                    "Missing value: chosen and rejected (use this reward in a score phase on preference pairs)");
        }
        return new Preference(
                pair.completions().get(0).text(), pair.completions().get(1).text());
    }

    /** Returns whether a response has the correct verdict; empty if it has none. */
    Optional<Boolean> isAnsweredBy(GenerationResponse response) {
        double[] correct = line.scores(new GenerationResponse(verdict, "")).orElseThrow();
        return line.scores(response).map(scores -> VerdictReward.agree(correct, scores));
    }
}
