package org.waggle.executor.learn.advantage;

import java.util.List;
import java.util.SortedMap;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.StepContext;

/** An estimator that refines another one, and inherits its smallest group, reference policy and state. */
public interface EstimatorWrapper extends AdvantageEstimator {
    /** Returns the wrapped estimator. */
    AdvantageEstimator advantage();

    @Override
    default int smallestGroup() {
        return advantage().smallestGroup();
    }

    @Override
    default boolean usesReference() {
        return advantage().usesReference();
    }

    @Override
    default SortedMap<String, Double> stateAfter(List<GroupSummary> batch, StepContext context) {
        return advantage().stateAfter(batch, context);
    }
}
