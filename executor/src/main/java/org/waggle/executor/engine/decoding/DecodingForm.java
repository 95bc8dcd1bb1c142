package org.waggle.executor.engine.decoding;

/** The layout of a session's KV cache, and whether its steps use CUDA graphs. */
public enum DecodingForm {
    /**
     * With the CPU kernels, on both engine paths. Each layer has a pool [2, KV heads, places, head size] that holds
     * each distinct prompt once, and each slot's own tokens; see {@link KeyPool}.
     */
    POOLED,
    /**
     * A KV cache that grows, used on other CPUs and on the engine's general (autograd) path. The cache [2 * layers,
     * slots, KV heads, positions, head size] doubles its positions as sequences grow. Allocating the maximum length
     * would leave gaps between rows, which hurts CPU cache locality.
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
