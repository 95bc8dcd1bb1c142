package org.waggle.common.spi;

import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The metrics of one step.
 *
 * @param number counted over all phases, from 1
 * @param ended end time; approximate for steps before a resume
 * @param numbers metrics by their names in {@code metrics.jsonl}; may be NaN or infinite
 */
public record TrackedStep(int number, Instant ended, Map<String, Double> numbers) {
    /** Copies the numbers, in their order. */
    public TrackedStep {
        numbers = Collections.unmodifiableMap(new LinkedHashMap<>(numbers));
    }
}
