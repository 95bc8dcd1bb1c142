package org.waggle.executor.model.architecture;

import org.waggle.common.architecture.Attention;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.ConfigNode;

/**
 * Multi-head latent attention (arXiv:2405.04434), for {@code latent_attention} of glm4_moe_lite.py.
 *
 * @param heads number of heads, each with its own keys and values
 * @param headSize width of a head's queries, keys and values
 * @param rotated how many of a query's or key's features are rotated
 * @param queryRank width of the latent vector of the queries
 * @param keyValueRank width of the latent vector of the keys and values
 */
record LatentAttention(int heads, int headSize, int rotated, int queryRank, int keyValueRank) {
    private static final String QUERY_RANK = "q_lora_rank";

    /** Reads the sizes, with the defaults of GLM-4.7-Flash. */
    static LatentAttention of(ConfigNode config) {
        int heads = config.size("num_attention_heads", 20);
        int rotated = config.size("qk_rope_head_dim", 64);
        int headSize = config.size("qk_nope_head_dim", 192) + rotated;
        if (config.size("v_head_dim", 256) != headSize) {
            throw config.invalid("v_head_dim", "qk_nope_head_dim + qk_rope_head_dim, " + headSize);
        }
        if (config.size("num_key_value_heads", 20) != heads) {
            throw config.invalid("num_key_value_heads", "num_attention_heads, " + heads);
        }
        if (config.node().path(QUERY_RANK).isNull()) {
            throw config.unsupported(QUERY_RANK, "null", "a rank");
        }
        // To transformers, this is another name of qk_rope_head_dim.
        config.require("head_dim", rotated);
        config.require("rope_interleave", true);
        return new LatentAttention(
                heads, headSize, rotated, config.size(QUERY_RANK, 768), config.size("kv_lora_rank", 512));
    }

    void declare(Block.Builder layer, DecoderModules modules) {
        Attention attention = new Attention(heads, heads, headSize);
        int width = attention.queryWidth();
        modules.projection(layer.attention(attention), "q_a_proj", modules.hidden(), queryRank);
        layer.rmsNorm("self_attn.q_a_layernorm", queryRank).linear("self_attn.q_b_proj", queryRank, width);
        modules.projection(layer, "kv_a_proj_with_mqa", modules.hidden(), keyValueRank + rotated);
        layer.rmsNorm("self_attn.kv_a_layernorm", keyValueRank)
                .linear("self_attn.kv_b_proj", keyValueRank, Math.multiplyExact(heads, 2 * headSize - rotated));
        modules.projection(layer, "o_proj", width, modules.hidden());
    }
}
