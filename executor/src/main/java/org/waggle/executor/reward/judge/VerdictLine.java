package org.waggle.executor.reward.judge;

import java.util.Optional;
import java.util.OptionalDouble;
import org.waggle.common.failure.OneLine;

/**
 * The last line of a judge's reply: its verdicts and nothing else, with commas between them. Case, Markdown's emphasis
 * and a full stop at the end don't matter.
 *
 * @param form what a verdict is
 * @param completions how many are judged at once, at least 1
 */
record VerdictLine(VerdictForm form, int completions) {
    private static final int SHOWN = 80;

    /** What the judge is told of it. */
    String wanted() {
        return completions == 1
                ? "End with a line that has only %s.".formatted(form.wanted())
                : "End with a line that has only %d verdicts with commas between them, one for each reply in the order above. A verdict is %s."
                        .formatted(completions, form.wanted());
    }

    /** The scores that a reply gives, [completions]; none unless its last line has them all. */
    Optional<double[]> scores(Reply reply) {
        // With a limit, so that a comma at the end isn't lost.
        String[] verdicts = last(reply)
                .replaceAll("[*_`]", "")
                .strip()
                .replaceAll("\\.$", "")
                .split(",", -1);
        if (!reply.flaw().isEmpty() || verdicts.length != completions) {
            return Optional.empty();
        }
        double[] scores = new double[completions];
        for (int i = 0; i < completions; i++) {
            OptionalDouble score = form.score(verdicts[i].strip());
            if (score.isEmpty()) {
                return Optional.empty();
            }
            scores[i] = score.getAsDouble();
        }
        return Optional.of(scores);
    }

    /** Why a reply gives no scores, a sentence. */
    String objection(Reply reply) {
        String last = last(reply);
        String shown = last.length() <= SHOWN ? last : "…" + last.substring(last.length() - SHOWN);
        return reply.flaw().isEmpty()
                ? "Cannot read the judge's verdict: its last line is '%s' (must have only %s%s)"
                        .formatted(
                                OneLine.of(shown),
                                completions == 1 ? "" : completions + " verdicts, each ",
                                form.wanted())
                : reply.flaw();
    }

    private static String last(Reply reply) {
        String said = reply.said();
        return said.substring(said.lastIndexOf('\n') + 1).strip();
    }
}
