package org.waggle.executor.engine;

import java.util.List;
import org.waggle.common.architecture.Attention;
import org.waggle.common.data.Precision;

/**
 * Estimates the bytes that decoding needs beyond the weights.
 *
 * @param bytesPerToken keys and values of one token in all layers
 * @param bytesPerSlot recurrent state of one sequence in all layers
 * @param reorderedWeights bytes of the matrices' second copy; see {@code DecodingWeights}
 * @param staticLayers the attention of each layer that stores keys, if the model decodes statically, which pages and
 *     CUDA graphs need; otherwise empty
 */
public record DecodingMemory(
        long bytesPerToken, long bytesPerSlot, long reorderedWeights, List<Attention> staticLayers) {

    /** Returns whether a GPU can capture a step as a CUDA graph. */
    public boolean isStatic() {
        return !staticLayers.isEmpty();
    }

    /** Returns whether a GPU with FlashAttention keeps keys of this type in pages. */
    public boolean isPaged(Precision precision) {
        return isStatic() && precision == Precision.BFLOAT16;
    }
    /**
     * Returns the size of the KV cache and recurrent state on a CPU; see {@link KvCache} for GPUs. The KV cache needs
     * up to half as much again while it grows. With the CPU kernels this is an upper bound, which only slots with
     * distinct prompts can reach.
     *
     * @param slots sequences decoded at once
     * @param tokens longest prompt plus completion
     */
    public long cache(int slots, int tokens) {
        return Padding.rows(slots) * (bytesPerSlot + bytesPerToken * Padding.cache(tokens + 1));
    }
}
