package org.waggle.driver.train.rollout;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.SampleSummary;
import org.waggle.common.data.StopReason;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Verifier;

/** Measures how often verifiers find the right answer in truncated completions. */
final class TruncatedCredit {
    /** The prefix of the metrics, which a channel's name follows. */
    private static final String PREFIX = "reward_truncated/";

    private TruncatedCredit() {}

    /**
     * Returns, for each verifier that compares with the ground truth, the fraction of all completions that are
     * truncated, get its full score and have a positive reward. Fractions of 0 are omitted.
     */
    static Map<String, Double> metrics(Map<String, Reward> rewards, List<GroupSummary> batch) {
        Map<String, Double> metrics = new TreeMap<>();
        int drawn = batch.stream().mapToInt(group -> group.samples().size()).sum();
        rewards.forEach((name, reward) -> {
            long credited = batch.stream()
                    .flatMap(group -> group.samples().stream())
                    .filter(sample -> isCredited(sample, name))
                    .count();
            if (credited > 0
                    && reward instanceof Verifier
                    && reward.neededColumns(Set.of()).contains("answer")) {
                metrics.put(PREFIX + name, (double) credited / drawn);
            }
        });
        return metrics;
    }

    private static boolean isCredited(SampleSummary sample, String channel) {
        return sample.stop() == StopReason.LENGTH
                && sample.reward() > 0
                && sample.channels().getOrDefault(channel, 0.0) >= 1;
    }
}
