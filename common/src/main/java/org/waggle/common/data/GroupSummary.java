package org.waggle.common.data;

import java.io.Serializable;
import java.util.List;
import org.waggle.common.failure.RunException;

/**
 * The summary of a group that is sent to the driver.
 *
 * @param id the group
 * @param problem id of its problem
 * @param samples its completions, ordered by sample index
 * @param dropped number of further completions that have no reward, because a channel failed on them or none applies
 * @param logged the metrics that rewards logged for the group
 * @param promptTokens number of tokens in the prompt that the completions share
 */
public record GroupSummary(
        GroupId id, String problem, List<SampleSummary> samples, int dropped, LoggedMetrics logged, int promptTokens)
        implements Serializable {
    public GroupSummary {
        samples = List.copyOf(samples);
    }

    /** Returns the number of sampled completions, including dropped ones. */
    public int drawn() {
        return samples.size() + dropped;
    }

    /**
     * The summary of the completion with a sample index.
     *
     * @throws RunException if the group has no such sample
     */
    public SampleSummary sample(int sample) {
        return samples.stream()
                .filter(summary -> summary.sample() == sample)
                .findFirst()
                .orElseThrow(() -> RunException.input(
                        "Invalid sample: %d (must be one of the %d samples of group %s)", sample, samples.size(), id));
    }

    /** Composed rewards, [completions]. */
    public double[] rewards() {
        return samples.stream().mapToDouble(SampleSummary::reward).toArray();
    }

    /** Returns whether all rewards are equal, which leaves no group-relative learning signal. */
    public boolean hasEqualRewards() {
        return samples.stream().mapToDouble(SampleSummary::reward).distinct().count() <= 1;
    }
}
