package org.waggle.curation.preference;

import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.waggle.common.data.Moments;
import org.waggle.common.data.ScoredGroup;
import org.waggle.executor.score.reward.MemberScores;

/**
 * A reward's score of the chosen completion minus that of the rejected one.
 *
 * @param value NaN if there is none
 * @param deviation standard deviation over an ensemble's members; NaN for any other reward
 * @param failure why the reward gave no score; otherwise empty
 */
record Margin(double value, double deviation, String failure) {
    /** The margin of a reward that was not called. */
    static final Margin NONE = new Margin(Double.NaN, Double.NaN, "");

    /**
     * Returns the score margin of a preference pair. {@code groups} is one group with both completions or one group for
     * each, with the chosen completion first.
     */
    static Margin of(List<ScoredGroup> groups) {
        ScoredGroup first = groups.get(0);
        ScoredGroup last = groups.get(groups.size() - 1);
        int rejected = last.group().size() - 1;
        double[] ofChosen = members(first, 0);
        double[] ofRejected = members(last, rejected);
        double[] margins = IntStream.range(0, Math.min(ofChosen.length, ofRejected.length))
                .mapToDouble(member -> ofChosen[member] - ofRejected[member])
                .toArray();
        String failure = groups.stream()
                .flatMap(scored -> scored.group().completions().stream())
                .map(completion -> completion.extra().get(ScoredGroup.FAILURE))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse("");
        return new Margin(
                first.rewards()[0] - last.rewards()[rejected],
                margins.length < 2 ? Double.NaN : Moments.of(margins).deviation(),
                failure);
    }

    /**
     * Returns the ensemble members' scores of a completion. Empty with several channels, where they would not be on the
     * scale of the composed reward.
     */
    private static double[] members(ScoredGroup scored, int index) {
        return scored.channels().size() == 1
                ? MemberScores.of(
                        scored.channels().values().iterator().next().remarks().get(index))
                : new double[0];
    }
}
