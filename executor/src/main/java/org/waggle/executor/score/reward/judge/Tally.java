package org.waggle.executor.score.reward.judge;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.waggle.common.data.Remark;
import org.waggle.common.data.Scores;

/** Aggregates an LLM judge's votes. A completion's score is the mean of its parseable votes. */
final class Tally {
    /** Approximate limit on the judge's output per completion in the rollouts table, in characters. */
    private static final int KEPT = 8000;

    private final int votes;
    private final double[] sums;
    private final int[] read;
    private final String[] findErrors;
    private final List<List<String>> words = new ArrayList<>();

    Tally(int completions, int votes) {
        this.votes = votes;
        sums = new double[completions];
        read = new int[completions];
        findErrors = new String[completions];
        for (int index = 0; index < completions; index++) {
            findErrors[index] = "";
            words.add(new ArrayList<>());
        }
    }

    /** Records one response's verdicts, mapping them from display order back to the original order. */
    void add(Ballot ballot, GenerationResponse response, VerdictLine line) {
        Optional<double[]> scores = line.scores(response);
        for (int shown = 0; shown < ballot.places().size(); shown++) {
            int index = ballot.places().get(shown);
            if (scores.isPresent()) {
                sums[index] += scores.get()[shown];
                read[index]++;
            } else if (findErrors[index].isEmpty()) {
                findErrors[index] = line.findError(response);
            }
            String as = ballot.places().size() == 1 ? "" : "(This is reply %d.) ".formatted(shown + 1);
            words.get(index).add(as + kept(response.text()));
        }
    }

    /** Truncates a long text from the left, because the verdict is at the end. */
    private String kept(String text) {
        int max = KEPT / votes;
        if (text.length() <= max) {
            return text;
        }
        int from = text.length() - max;
        return "…" + text.substring(Character.isLowSurrogate(text.charAt(from)) ? from + 1 : from);
    }

    /**
     * Returns the scores with the judge's responses. A completion without a parseable vote scores NaN.
     *
     * @param criteria the judge's rubric; empty for none
     */
    Scores scores(String criteria) {
        double[] scores = new double[sums.length];
        List<Remark> remarks = new ArrayList<>();
        for (int index = 0; index < scores.length; index++) {
            scores[index] = read[index] == 0 ? Double.NaN : sums[index] / read[index];
            List<String> said = new ArrayList<>(words.get(index));
            if (!criteria.isEmpty()) {
                said.add(0, "Criteria:\n" + kept(criteria));
            }
            remarks.add(new Remark(String.join("\n\n---\n\n", said), read[index] == 0 ? findErrors[index] : ""));
        }
        return new Scores(scores, new double[scores.length][0], remarks);
    }
}
