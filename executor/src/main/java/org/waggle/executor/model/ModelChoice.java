package org.waggle.executor.model;

import org.jspecify.annotations.Nullable;

/**
 * Selects one of the models that a run has saved.
 *
 * @param checkpoint step of the checkpoint; null for the newest
 * @param node name of the node; null for the first
 */
public record ModelChoice(
        @Nullable Integer checkpoint, @Nullable String node) {
    /**
     * The default choice: the run's first policy in the newest checkpoint, or in the best checkpoint if the run selects
     * that as its result.
     */
    public static final ModelChoice NEWEST = new ModelChoice(null, null);

    /** Returns whether a checkpoint or node was given, which is only valid for a run. */
    boolean isMade() {
        return checkpoint != null || node != null;
    }
}
