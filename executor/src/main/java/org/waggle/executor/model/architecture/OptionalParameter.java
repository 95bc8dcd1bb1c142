package org.waggle.executor.model.architecture;

/** A parameter of a layer that only some Llama-like decoders have. */
public enum OptionalParameter {
    /** Added to queries, keys and values. */
    QUERY_KEY_VALUE_BIAS,
    /** Added to the attention's output. */
    OUTPUT_BIAS,
    /** Added to the outputs of the gate and up projections. */
    GATE_UP_BIAS,
    /** Added to the feed-forward layer's output. */
    DOWN_BIAS,
    /** The weights of an RMSNorm over each query head and one over each key head, before the rotary embedding. */
    HEAD_NORMS
}
