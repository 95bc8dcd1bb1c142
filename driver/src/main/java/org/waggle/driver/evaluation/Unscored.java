package org.waggle.driver.evaluation;

import java.util.stream.DoubleStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.failure.RunException;

/** Counts answers that a judge gives no score, such as where its verdict can't be read: they rank below all others. */
final class Unscored {
    private int answers;
    private int missing;
    private String first = "";

    /**
     * The scores of a group, [answers]; -∞ for none.
     *
     * @param place where the group comes from, as messages end with it
     */
    double[] scores(ScoredGroup judged, String place) {
        answers += judged.rewards().length;
        for (Completion completion : judged.group().completions()) {
            String why = completion.extra().get(ScoredGroup.FAILURE);
            if (why != null) {
                missing++;
                first = first.isEmpty() ? why + place : first;
            }
        }
        return DoubleStream.of(judged.rewards())
                .map(score -> Double.isNaN(score) ? Double.NEGATIVE_INFINITY : score)
                .toArray();
    }

    /**
     * What a person should know of them; empty if there were none.
     *
     * @throws RunException if no answer has a score: then nothing was measured
     */
    String told() {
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
