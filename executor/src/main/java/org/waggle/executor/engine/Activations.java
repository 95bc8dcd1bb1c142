package org.waggle.executor.engine;

/** Selects which activations the forward pass saves for the backward pass. */
public enum Activations {
    /** Keeps all activations that the backward pass needs. */
    KEPT,
    /**
     * Only each layer's input, from which the backward pass recomputes the layer (gradient checkpointing). Takes a
     * third more time and a fraction of the memory.
     */
    RECOMPUTED
}
