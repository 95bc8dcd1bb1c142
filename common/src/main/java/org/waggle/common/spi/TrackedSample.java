package org.waggle.common.spi;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A sample completion for display.
 *
 * @param answer the ground truth; empty if the problem has none
 * @param reward the composed reward
 * @param rewards each channel's score, by name
 */
public record TrackedSample(
        String prompt, String completion, String answer, double reward, SortedMap<String, Double> rewards) {
    public TrackedSample {
        rewards = Collections.unmodifiableSortedMap(new TreeMap<>(rewards));
    }

    /** Formats the channels' scores on one line: {@code correct 1.0, short 0.5}. */
    public String channels() {
        return rewards.entrySet().stream()
                .map(channel -> channel.getKey() + " " + channel.getValue())
                .collect(Collectors.joining(", "));
    }
}
