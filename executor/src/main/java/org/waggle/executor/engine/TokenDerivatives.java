package org.waggle.executor.engine;

/**
 * Derivatives of a loss with respect to the policy's outputs at each scored token.
 *
 * @param logp dL/dlogp, [N]
 * @param entropy dL/dentropy, [N]
 * @param values dL/dvalues, [values][N], or [0][N] for zeros
 * @param divergence dL/ddivergence, [N]; read only if the batch has a teacher
 */
public record TokenDerivatives(float[] logp, float[] entropy, float[][] values, float[] divergence) {
    /** Creates the derivatives for a batch without a teacher. */
    public TokenDerivatives(float[] logp, float[] entropy, float[][] values) {
        this(logp, entropy, values, new float[0]);
    }
    /** Creates the derivatives of a loss that does not use the value head. */
    public TokenDerivatives(float[] logp, float[] entropy) {
        this(logp, entropy, new float[0][]);
    }
}
