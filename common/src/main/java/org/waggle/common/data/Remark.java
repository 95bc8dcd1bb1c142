package org.waggle.common.data;

import java.util.List;
import java.util.Map;

/**
 * What a reward returns for one completion besides its score.
 *
 * @param words its reasons, which the rollouts table stores with the completion; empty for none
 * @param failure why scoring failed, as a sentence for the user; empty if it did not
 * @param applies false if the reward does not apply to the completion; its score is then NaN
 * @param columns values for the {@code extra} column of the rollouts table, by name
 * @param metrics finite values by name; the step's metrics have the mean of each name
 */
public record Remark(
        String words, String failure, boolean applies, Map<String, String> columns, Map<String, List<Double>> metrics) {
    /** No remark. */
    public static final Remark NONE = new Remark("", "");

    /** The reward does not apply. */
    public static final Remark NOT_APPLICABLE = new Remark("", "", false, Map.of(), Map.of());

    public Remark {
        columns = Map.copyOf(columns);
        metrics = Map.copyOf(metrics);
    }

    /** Creates a remark without extra columns or metrics, for a completion that the reward applies to. */
    public Remark(String words, String failure) {
        this(words, failure, true, Map.of(), Map.of());
    }

    /** Returns whether scoring failed. */
    public boolean isFailure() {
        return !failure.isEmpty();
    }
}
