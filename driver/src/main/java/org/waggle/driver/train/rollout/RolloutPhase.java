package org.waggle.driver.train.rollout;

import org.waggle.common.recipe.CorrectionRecipe;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.Allocator;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.Selector;

/** The settings of a phase that decide how its rollouts become a training batch. */
public interface RolloutPhase extends PhaseRecipe {
    /** Returns what decides which problems are sampled, and how often. */
    Allocator allocator();

    /** Returns what generates the completions. */
    Sampler sampler();

    /** Returns what combines the rewards of a completion. */
    Composer composer();

    /** Returns what happens to a completion whose reward fails. */
    FailedReward failedRewards();

    /** Returns what turns rewards into advantages. */
    AdvantageEstimator advantage();

    /** Returns what chooses the completions to train on. */
    Selector selector();

    /** Returns the number of problems in a step. */
    int problems();

    /** Returns the number of passes over a step's batch. */
    int epochs();

    /** Returns the number of updates in each pass. */
    int miniBatches();

    /** Returns whether a group's completions may fall into different mini-batches. */
    boolean splitGroups();

    /**
     * Returns whether the trainer computes its own old log-probabilities before a step's first update. A correction
     * needs them in the later updates, whose weights have changed.
     */
    default boolean notesOldLogp() {
        return trains() && updatesPerStep() > 1 && !(correction() instanceof CorrectionRecipe.None);
    }
}
