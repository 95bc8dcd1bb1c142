package org.waggle.executor.engine.decoding;

/** The layout of a session's KV cache, and whether its steps use CUDA graphs. */
public enum DecodingForm {
    /**
     * A KV cache that grows, used on CPUs and on the engine's general (autograd) path. The cache [2 * layers, slots, KV
     * heads, positions, head size] doubles its positions as sequences grow. Allocating the maximum length would leave
     * gaps between rows, which hurts CPU cache locality.
     */
    GROWING,
    /** On GPUs. The cache [layers, slots, positions, 2, KV heads, head size] is allocated at the maximum length. */
    FIXED,
    /**
     * Like {@link #FIXED}, but each step replays a CUDA graph, and attention reads only the filled positions of each
     * sequence. Needs a libtorch extension (docs/deploy/gpu.md).
     */
    RECORDED
}
