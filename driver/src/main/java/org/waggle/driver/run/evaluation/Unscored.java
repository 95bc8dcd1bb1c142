package org.waggle.driver.run.evaluation;

import java.util.stream.DoubleStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.failure.RunException;

/** Counts answers that got no score, for example because a judge's verdict was unparsable. They rank last. */
public final class Unscored {
    private int answers;
    private int missing;
    private String first = "";

    /**
     * Returns a group's scores, [answers], with -∞ for unscored answers.
     *
     * @param location the group's location, appended to error messages
     */
    public double[] scores(ScoredGroup judged, String location) {
        answers += judged.rewards().length;
        for (Completion completion : judged.group().completions()) {
            String why = completion.extra().get(ScoredGroup.FAILURE);
            if (why != null) {
                missing++;
                first = first.isEmpty() ? why + location : first;
            }
        }
        return DoubleStream.of(judged.rewards())
                .map(score -> Double.isNaN(score) ? Double.NEGATIVE_INFINITY : score)
                .toArray();
    }

    /**
     * Returns a warning about unscored answers, or an empty string if there were none.
     *
     * @throws RunException if no answer has a score, so that nothing was measured
     */
    public String warning() {
        if (missing == 0) {
            return "";
        }
        if (missing == answers) {
            throw RunException.input("%s", first);
        }
        return "%,d of %,d answers have no score and rank last, the first because: %s%n"
                .formatted(missing, answers, first);
    }
}
