package org.waggle.executor.learn.objective;

import org.waggle.common.spi.Objective;

/**
 * An objective whose terms are all multiplied by an advantage, except for an optional KL penalty. An objective that
 * wraps one may add other terms, so test for this interface with {@code instanceof}.
 */
public interface AdvantageWeighted extends Objective {
    /**
     * Returns whether a sequence whose advantages are all 0 has a gradient of exactly 0, whatever the model predicts.
     */
    default boolean learnsOnlyFromAdvantages() {
        return !usesReference();
    }
}
