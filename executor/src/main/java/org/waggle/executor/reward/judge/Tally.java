package org.waggle.executor.reward.judge;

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
    private final String[] objections;
    private final List<List<String>> words = new ArrayList<>();

    Tally(int completions, int votes) {
        this.votes = votes;
        sums = new double[completions];
        read = new int[completions];
        objections = new String[completions];
        for (int place = 0; place < completions; place++) {
            objections[place] = "";
            words.add(new ArrayList<>());
        }
    }

    /** Records one response's verdicts, mapping them from display order back to the original order. */
    void add(Ballot ballot, GenerationResponse reply, VerdictLine line) {
        Optional<double[]> scores = line.scores(reply);
        for (int shown = 0; shown < ballot.places().size(); shown++) {
            int place = ballot.places().get(shown);
            if (scores.isPresent()) {
                sums[place] += scores.get()[shown];
                read[place]++;
            } else if (objections[place].isEmpty()) {
                objections[place] = line.objection(reply);
            }
            String as = ballot.places().size() == 1 ? "" : "(This is reply %d.) ".formatted(shown + 1);
            words.get(place).add(as + kept(reply.text()));
        }
    }

    /** Truncates a long text from the left, because the verdict is at the end. */
    private String kept(String text) {
        int most = KEPT / votes;
        if (text.length() <= most) {
            return text;
        }
        int from = text.length() - most;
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
        for (int place = 0; place < scores.length; place++) {
            scores[place] = read[place] == 0 ? Double.NaN : sums[place] / read[place];
            List<String> said = new ArrayList<>(words.get(place));
            if (!criteria.isEmpty()) {
                said.add(0, "Criteria:\n" + kept(criteria));
            }
            remarks.add(new Remark(String.join("\n\n---\n\n", said), read[place] == 0 ? objections[place] : ""));
        }
        return new Scores(scores, new double[scores.length][0], remarks);
    }
}
