package org.waggle.executor.engine.decoding;

/** The layout of a session's KV cache. */
public enum DecodingForm {
    /**
     * With the CPU kernels. Each layer has a pool [2, KV heads, places, head size] that holds each distinct prompt
     * once, and each slot's own tokens; see {@link KeyPool}.
     */
    POOLED,
    /**
     * On other CPUs. Each layer's cache [2, slots, KV heads, positions, head size] doubles its positions as sequences
     * grow. Allocating the maximum length would leave gaps between rows, which hurts CPU cache locality.
     */
    GROWING,
    /**
     * On GPUs with FlashAttention, in bfloat16. Each layer has pages that all slots share; see {@link PagedDecoding}.
     */
    PAGED,
    /**
     * On GPUs otherwise. Like {@link #GROWING}, but allocated at the maximum length, so that a CUDA graph finds it
     * again.
     */
    FIXED;

    /** Returns the form that decodes fastest on a policy's device. */
    public static DecodingForm fastest(GeneratingPolicy policy) {
        if (policy.settings().gpu().isEmpty()) {
            return policy.usesKernels() ? POOLED : GROWING;
        }
        return policy.decodingMemory().isPaged(policy.settings().precision()) && PagingCheck.passes(policy)
                ? PAGED
                : FIXED;
    }
}
