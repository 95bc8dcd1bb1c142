package org.waggle.executor.learn.objective;

import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.spi.Objective;

/** An objective with an optional {@link KlPenalty}, which is all that it needs a reference policy for. */
interface KlPenalized extends Objective {
    @Auto(Choice.KL_COEFFICIENT)
    @Doc("KL coefficient (beta), >= 0; 0 needs no reference model.")
    double klCoefficient();

    @Default("false")
    @Doc("Whether to multiply the KL penalty by the token's importance ratio, as TRL's"
            + " use_bias_correction_kl does. This changes the gradient even on-policy.")
    boolean klBiasCorrection();

    @Default("k3")
    @Doc(
            "Estimator of the KL penalty, with d = logp - reference logp: k3 is exp(-d) + d - 1 (GRPO), and k2 is d^2 / 2.")
    KlEstimator klEstimator();

    default KlPenalty penalty() {
        return new KlPenalty(klCoefficient(), klBiasCorrection(), klEstimator());
    }

    @Override
    default boolean usesReference() {
        return penalty().isUsed();
    }
}
