package org.waggle.executor.model.architecture;

import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.ConfigNode;

/**
 * The sizes of Qwen3.5's linear attention (arXiv:2412.06464): a causal convolution, then the gated delta rule.
 *
 * @param keyHeads number of query and key heads
 * @param keySize width of such a head
 * @param valueHeads number of value heads, a multiple of {@code keyHeads}; each has a state [keySize, valueSize]
 * @param valueSize width of a value head
 * @param kernel number of tokens that the convolution reads
 */
record GatedDeltaNet(int keyHeads, int keySize, int valueHeads, int valueSize, int kernel) {
    /** Tokens per chunk of the delta rule. Must match {@code chunk_length} in delta.py. */
    private static final int CHUNK_TOKENS = 64;

    static GatedDeltaNet of(ConfigNode config) {
        GatedDeltaNet sizes = new GatedDeltaNet(
                config.size("linear_num_key_heads", 16),
                config.size("linear_key_head_dim", 128),
                config.size("linear_num_value_heads", 32),
                config.size("linear_value_head_dim", 128),
                config.size("linear_conv_kernel_dim", 4));
        if (sizes.valueHeads % sizes.keyHeads != 0) {
            throw config.invalid("linear_num_value_heads", "a multiple of linear_num_key_heads, " + sizes.keyHeads);
        }
        return sizes;
    }

    /** Declares a layer's {@code linear_attn} weights, and the sizes of its recurrent state and activations. */
    void declare(Block.Builder layer, int hidden) {
        layer.linear("linear_attn.in_proj_qkv", hidden, channels())
                .linear("linear_attn.in_proj_z", hidden, valueWidth())
                .linear("linear_attn.in_proj_a", hidden, valueHeads)
                .linear("linear_attn.in_proj_b", hidden, valueHeads)
                .tensor("linear_attn.conv1d.weight", channels(), 1, kernel)
                .tensor("linear_attn.A_log", valueHeads)
                .tensor("linear_attn.dt_bias", valueHeads)
                .rmsNorm("linear_attn.norm", valueSize)
                .linear("linear_attn.out_proj", valueWidth(), hidden)
                .setting("linear_key_heads", keyHeads)
                .state(matrices() + (kernel - 1L) * channels())
                .activations(activations());
    }

    /**
     * Returns the number of activation values per token that autograd saves, not counting the projections' inputs and
     * outputs.
     */
    private long activations() {
        long convolution = 2L * channels();
        long deltaRule = valueHeads * (3L * keySize + 5L * valueSize + 9L * CHUNK_TOKENS) + matrices() / CHUNK_TOKENS;
        // Two values for the norm and two for its gate. Declaring the norm has counted those of one head.
        long gatedNorm = 4L * valueWidth() - 2L * valueSize;
        return convolution + deltaRule + gatedNorm;
    }

    private long matrices() {
        return (long) keySize * valueWidth();
    }

    private int valueWidth() {
        return Math.multiplyExact(valueHeads, valueSize);
    }

    /** Returns the width of queries, keys and values together. */
    private int channels() {
        return Math.toIntExact(2L * keyHeads * keySize + valueWidth());
    }
}
