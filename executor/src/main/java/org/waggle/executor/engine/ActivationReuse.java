package org.waggle.executor.engine;

import java.io.Serializable;

/**
 * The activations that generation keeps, so that training on its samples can skip the forward pass
 * (docs/internals/decisions/numerics.md). They never change a result.
 *
 * @param extent what is kept of each token
 * @param tokens the most tokens to keep, counting a group's prompt once
 */
public record ActivationReuse(Extent extent, int tokens) implements Serializable {
    /** What is kept of a token. */
    public enum Extent {
        /** Everything that the backward pass reads. */
        ALL,
        /** Each layer's input, from which the backward pass recomputes the layer. About a tenth of {@link #ALL}. */
        LAYER_INPUTS
    }
}
