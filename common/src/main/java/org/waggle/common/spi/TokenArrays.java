package org.waggle.common.spi;

import org.waggle.common.data.TokenTrace;
import org.waggle.common.data.ValueTargets;

/**
 * An objective's inputs for one sequence. Arrays are [tokens] of its completion.
 *
 * @param logp log-probability under the policy being trained, at the sampling temperature
 * @param oldLogp log-probability under the policy that sampled it
 * @param refLogp log-probability under the reference policy; equal to {@code logp} without one
 * @param entropy entropy in nats of the policy being trained
 * @param advantage advantage of each token
 * @param trained the loss mask; true for tokens to train on
 * @param values the trained model's value outputs before each token and after the last, [values][tokens + 1]; [0][] if
 *     the objective needs none
 * @param critic the critic's targets; {@link ValueTargets#NONE} without a critic
 * @param divergence the divergence in nats that a {@link DivergenceObjective} asks for; empty for any other objective
 */
public record TokenArrays(
        float[] logp,
        float[] oldLogp,
        float[] refLogp,
        float[] entropy,
        float[] advantage,
        boolean[] trained,
        float[][] values,
        ValueTargets critic,
        float[] divergence) {
    /** Returns the number of tokens, including masked ones. */
    public int length() {
        return logp.length;
    }

    /** Returns the number of unmasked tokens. */
    public int trainedTokens() {
        return TokenTrace.count(trained);
    }
}
