package org.waggle.executor.objective;

import org.waggle.common.spi.Objective;

/** An objective with an optional {@link KlPenalty}, which is all that it needs a reference policy for. */
interface KlPenalized extends Objective {
    double klCoefficient();

    boolean klBiasCorrection();

    default KlPenalty penalty() {
        return new KlPenalty(klCoefficient(), klBiasCorrection());
    }

    @Override
    default boolean usesReference() {
        return penalty().isUsed();
    }
}
