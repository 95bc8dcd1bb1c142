package org.waggle.common.spi;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A run as trackers see it.
 *
 * @param recipe name of its recipe
 * @param name name of its folder, which distinguishes runs of one recipe
 * @param given last step previously sent to the tracker, 0 for none. Data of later steps is stale, because they will be
 *     rerun. Earlier steps may be resent in case the tracker missed them
 * @param parameters the resolved recipe's values by key, such as {@code phases.grpo.steps}; without secrets, queries
 *     and listed rows
 * @param files the tracker's files in the run folder
 */
public record TrackedRun(
        String recipe, String name, int given, SortedMap<String, String> parameters, TrackerFiles files) {
    public TrackedRun {
        parameters = Collections.unmodifiableSortedMap(new TreeMap<>(parameters));
    }
}
