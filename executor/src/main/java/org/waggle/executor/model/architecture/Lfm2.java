package org.waggle.executor.model.architecture;

import java.util.List;
import org.waggle.common.architecture.Attention;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Head;
import org.waggle.common.architecture.Network;
import org.waggle.common.architecture.RopeConfig;
import org.waggle.common.architecture.RotaryEmbedding;

/**
 * The dense models of LFM2 and LFM2.5, with transformers' defaults: layers with a short gated convolution, interleaved
 * with attention layers. Where a setting has two keys, Liquid AI's own wins, as in transformers.
 */
final class Lfm2 extends Family {
    private static final String EMBEDDINGS = "model.embed_tokens";
    private static final String ATTENTION_LAYERS = "full_attn_idxs";
    private static final String MULTIPLIER = "block_ffn_dim_multiplier";

    Lfm2() {
        super("lfm2", "Lfm2ForCausalLM");
    }

    @Override
    public Network read(ConfigNode config) {
        int vocabulary = config.size("vocab_size", 65_536);
        int hidden = config.size("hidden_size", 2560);
        int intermediate = intermediate(config);
        RotaryEmbedding rotary = RopeConfig.read(config, 1_000_000);
        int positions = rotary.maxPositions(config.size("max_position_embeddings", 128_000));
        Network.Builder network = Network.builder(DecoderModules.script("lfm2.py"), vocabulary, hidden, positions)
                .staticDecoding()
                .alias(".w1.", ".gate_proj.")
                .alias(".w3.", ".up_proj.")
                .alias(".w2.", ".down_proj.");
        network.outer()
                .embedding(EMBEDDINGS, vocabulary, hidden)
                .rmsNorm("model.embedding_norm", hidden)
                .setting("eps", config.number("norm_eps", 1e-5));
        List<Boolean> attends = attends(config);
        for (int i = 0; i < attends.size(); i++) {
            Block.Builder layer = network.layer("model.layers." + i + ".").rmsNorm("operator_norm", hidden);
            if (attends.get(i)) {
                declareAttention(layer, config, hidden, rotary);
            } else {
                declareConvolution(layer, config, hidden);
            }
            layer.rmsNorm("ffn_norm", hidden)
                    .linear("feed_forward.w1", hidden, intermediate)
                    .linear("feed_forward.w3", hidden, intermediate)
                    .join(2)
                    .linear("feed_forward.w2", intermediate, hidden)
                    .activations(intermediate);
        }
        boolean isTied = config.flag("tie_embedding", config.flag("tie_word_embeddings", true));
        return network.build(new Head.LanguageModel(isTied ? EMBEDDINGS : "lm_head"));
    }

    private static List<Boolean> attends(ConfigNode config) {
        List<Integer> listed = config.integers(ATTENTION_LAYERS);
        return HybridLayers.attends(
                config,
                config.size("num_hidden_layers", 32),
                "conv",
                layer -> !config.has(ATTENTION_LAYERS) || listed.contains(layer));
    }

    /** Returns the MLP's inner width. By default it is two thirds of the configured one, scaled and rounded up. */
    private static int intermediate(ConfigNode config) {
        int configured = config.size("block_ff_dim", config.size("intermediate_size", 12_288));
        if (!config.flag("block_auto_adjust_ff_dim", true)) {
            return configured;
        }
        int reduced = 2 * configured / 3;
        if (config.node().path(MULTIPLIER).isNull()) {
            return reduced;
        }
        int scaled = (int) (config.number(MULTIPLIER, 1) * reduced);
        int multiple = config.size("block_multiple_of", 256);
        return Math.addExact(scaled, multiple - 1) / multiple * multiple;
    }

    private static void declareAttention(Block.Builder layer, ConfigNode config, int hidden, RotaryEmbedding rotary) {
        int heads = config.size("num_attention_heads", 32);
        Attention attention =
                new Attention(heads, config.size("num_key_value_heads", 8), config.size("head_dim", hidden / heads));
        layer.linear("self_attn.q_proj", hidden, attention.queryWidth())
                .linear("self_attn.k_proj", hidden, attention.keyWidth())
                .linear("self_attn.v_proj", hidden, attention.keyWidth())
                .linear("self_attn.out_proj", attention.queryWidth(), hidden)
                .rmsNorm("self_attn.q_layernorm", attention.headSize())
                .rmsNorm("self_attn.k_layernorm", attention.headSize())
                .attention(attention)
                .rotary(rotary.inverseFrequencies(attention.headSize()), rotary.attentionFactor())
                // The norms' inputs and outputs, for all heads.
                .activations(2L * (attention.queryWidth() + attention.keyWidth()));
    }

    private static void declareConvolution(Block.Builder layer, ConfigNode config, int hidden) {
        int kernel = config.size("conv_L_cache", 3);
        biased(layer.linear("conv.in_proj", hidden, 3 * hidden), config);
        biased(layer.tensor("conv.conv.weight", hidden, 1, kernel), config);
        biased(layer.linear("conv.out_proj", hidden, hidden), config);
        // The state is the last inputs; training keeps the convolution's input and output.
        layer.state((kernel - 1L) * hidden).activations(2L * hidden);
    }

    private static void biased(Block.Builder afterWeight, ConfigNode config) {
        if (config.flag("conv_bias", false)) {
            afterWeight.bias();
        }
    }
}
