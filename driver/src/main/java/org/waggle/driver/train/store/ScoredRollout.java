package org.waggle.driver.train.store;

import org.waggle.common.data.ScoredGroup;

/**
 * A scored group with its advantages and consuming updates. Each completion becomes one row of the rollouts table.
 *
 * @param run name of the run
 * @param phase name of the phase
 * @param seed the run's seed, from which all of the group's random numbers are derived
 * @param group the group and its rewards
 * @param advantages per token, [completions][tokens]; an inner array may be empty if none was estimated
 * @param updates numbers of the optimizer updates that consumed each completion, [completions][updates]; empty for one
 *     that was not selected
 */
public record ScoredRollout(
        String run, String phase, long seed, ScoredGroup group, float[][] advantages, int[][] updates) {
    /** Checks that {@code advantages} and {@code updates} have one entry per completion. */
    public ScoredRollout {
        int size = group.group().size();
        if (advantages.length != size || updates.length != size) {
            throw new IllegalArgumentException("Invalid rollout: %d advantages and %d updates (must be %d of each)"
                    .formatted(advantages.length, updates.length, size));
        }
    }
}
