package org.waggle.common.spi;

/**
 * An objective that reads {@link TokenArrays#divergence}: how far the policy's whole next-token distribution is from
 * that of the reference model, its teacher. It is also found inside the objectives that wrap it.
 */
public interface DivergenceObjective extends Objective {
    /**
     * Selects the divergence between the policy's distribution p and the teacher's q, both at the sampling temperature:
     * KL(q ‖ p) for 0, KL(p ‖ q) for 1, and between them β KL(q ‖ m) + (1 − β) KL(p ‖ m) with m = (1 − β) p + β q.
     */
    double beta();

    @Override
    default boolean usesReference() {
        return true;
    }
}
