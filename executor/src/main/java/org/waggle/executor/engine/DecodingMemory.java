package org.waggle.executor.engine;

/**
 * Estimates the bytes that decoding needs beyond the weights.
 *
 * @param bytesPerToken keys and values of one token in all layers
 * @param bytesPerSlot recurrent state of one sequence in all layers
 * @param reorderedWeights bytes of the matrices' second copy; see {@code DecodingWeights}
 */
public record DecodingMemory(long bytesPerToken, long bytesPerSlot, long reorderedWeights) {
    /**
     * Returns the size of the KV cache and recurrent state. The KV cache needs up to half as much again while it grows.
     * With the CPU kernels this is an upper bound, which only slots with distinct prompts can reach.
     *
     * @param slots sequences decoded at once
     * @param tokens longest prompt plus completion
     */
    public long cache(int slots, int tokens) {
        return Padding.rows(slots) * (bytesPerSlot + bytesPerToken * Padding.cache(tokens + 1));
    }
}
