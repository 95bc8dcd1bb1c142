package org.waggle.executor.learn.advantage;

import org.waggle.common.data.ScoredGroup;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.executor.learn.gradient.CriticValues;

/** An estimator whose value estimates may differ from the critic's recorded outputs. */
public interface CriticEstimator extends AdvantageEstimator {
    /** Returns the value estimates, on the scale of {@link #returns}, [completions][tokens]. */
    float[][] values(ScoredGroup group);

    @Override
    default boolean usesCritic() {
        return true;
    }

    /** Returns whether {@link #fittedTo} centres the returns, so that a new value head needs no initial bias. */
    default boolean normalizedReturns() {
        return false;
    }

    /** Returns the value estimates of any estimator that uses a critic, [completions][tokens]. */
    static float[][] valuesOf(AdvantageEstimator estimator, ScoredGroup group) {
        return estimator instanceof CriticEstimator own ? own.values(group) : CriticValues.of(group);
    }
}
