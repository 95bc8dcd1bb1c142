package org.waggle.gym.reward;

import org.jspecify.annotations.Nullable;

/** The scoring rule of a task. */
@FunctionalInterface
interface GymScorer {
    /**
     * Returns the score of an answer, in [0, 1].
     *
     * @param answer the answer extracted from the completion; null if none was found
     */
    double score(@Nullable String answer, GymEntry entry);
}
