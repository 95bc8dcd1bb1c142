package org.waggle.executor.model.architecture;

import java.util.List;
import java.util.function.Consumer;
import org.waggle.common.architecture.Attention;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Head;
import org.waggle.common.architecture.Network;
import org.waggle.common.architecture.RopeConfig;
import org.waggle.common.architecture.RotaryEmbedding;
import org.waggle.common.architecture.Script;

/**
 * Qwen3.5's dense text model: {@link GatedDeltaNet} layers, interleaved with attention layers that gate their output
 * and rotate part of each head. On text, the three axes of its multimodal RoPE coincide, which leaves ordinary RoPE.
 */
final class Qwen35 extends Family {
    Qwen35() {
        super("qwen3_5_text", "Qwen3_5ForCausalLM", "Qwen3_5TextForSequenceClassification");
    }

    @Override
    public Network read(ConfigNode config) {
        DecoderModules modules = new DecoderModules(config, config.size("hidden_size", 4096));
        int intermediate = config.size("intermediate_size", 12_288);
        return network(
                        modules,
                        DecoderModules.script("qwen3_5.py"),
                        layer -> modules.gatedMlp(layer, "mlp", intermediate))
                .build(new Head.LanguageModel(modules.head(false)));
    }

    /** Declares what the dense model shares with {@link Qwen35Moe}; {@code mlp} declares the rest of each layer. */
    static Network.Builder network(DecoderModules modules, Script script, Consumer<Block.Builder> mlp) {
        ConfigNode config = modules.config();
        int hidden = modules.hidden();
        config.require("attn_output_gate", true);
        RotaryEmbedding rotary = RopeConfig.partial(config, 10_000, 0.25);
        int positions = rotary.maxPositions(config.size("max_position_embeddings", 32_768));
        Network.Builder network = modules.network(script, config.size("vocab_size", 248_320), positions);
        network.outer().setting("eps", config.number("rms_norm_eps", 1e-6)).activation(config, "hidden_act", "silu");
        int interval = config.size("full_attention_interval", 4);
        List<Boolean> attends = HybridLayers.attends(
                config, config.size("num_hidden_layers", 32), "linear_attention", layer -> (layer + 1) % interval == 0);
        for (int i = 0; i < attends.size(); i++) {
            Block.Builder layer = network.layer("model.layers." + i + ".").rmsNorm("input_layernorm", hidden);
            if (attends.get(i)) {
                declareAttention(layer, modules, rotary);
            } else {
                GatedDeltaNet.of(config).declare(layer, hidden);
            }
            mlp.accept(layer.rmsNorm("post_attention_layernorm", hidden));
        }
        return network;
    }

    private static void declareAttention(Block.Builder layer, DecoderModules modules, RotaryEmbedding rotary) {
        ConfigNode config = modules.config();
        int hidden = modules.hidden();
        Attention attention = new Attention(
                config.size("num_attention_heads", 16),
                config.size("num_key_value_heads", 4),
                config.size("head_dim", 256));
        modules.projection(layer, "q_proj", hidden, Math.multiplyExact(2, attention.queryWidth()));
        modules.projection(layer, "k_proj", hidden, attention.keyWidth());
        modules.projection(layer, "v_proj", hidden, attention.keyWidth());
        modules.projection(layer, "o_proj", attention.queryWidth(), hidden);
        layer.rmsNorm("self_attn.q_norm", attention.headSize())
                .rmsNorm("self_attn.k_norm", attention.headSize())
                .attention(attention)
                .rotary(rotary.inverseFrequencies(attention.headSize()), rotary.attentionFactor())
                // The normalized heads, the gate, and the output before it.
                .activations(3L * attention.queryWidth() + attention.keyWidth());
    }
}
