package org.waggle.executor.model.architecture;

import java.util.Collections;
import java.util.List;
import org.waggle.common.architecture.Attention;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Head;
import org.waggle.common.architecture.Network;
import org.waggle.common.architecture.RopeConfig;
import org.waggle.common.architecture.RotaryEmbedding;

/** OLMo 2 (arXiv:2501.00656), with transformers' defaults. */
final class Olmo2 extends Family {
    Olmo2() {
        super("olmo2", "Olmo2ForCausalLM", "Olmo2ForSequenceClassification");
    }

    @Override
    public Network read(ConfigNode config) {
        RotaryEmbedding rotary = RopeConfig.read(config, 10_000);
        return network(config, Collections.nCopies(config.size("num_hidden_layers", 32), 0), rotary, rotary);
    }

    /**
     * Declares the network that OLMo 2 and 3 share.
     *
     * @param windows each layer's sliding window, or 0 for full attention
     * @param global the RoPE of layers with full attention
     * @param local the RoPE of layers with a window
     */
    static Network network(ConfigNode config, List<Integer> windows, RotaryEmbedding global, RotaryEmbedding local) {
        int hidden = config.size("hidden_size", 4096);
        int heads = config.size("num_attention_heads", 32);
        Attention attention = new Attention(
                heads, config.size("num_key_value_heads", heads), config.size("head_dim", hidden / heads));
        DecoderModules modules = new DecoderModules(config, hidden);
        Network.Builder network = modules.network(
                "olmo2.py",
                config.size("vocab_size", 50_304),
                local.maxPositions(global.maxPositions(config.size("max_position_embeddings", 2048))));
        network.outer().setting("eps", config.number("rms_norm_eps", 1e-5)).activation(config, "hidden_act", "silu");
        for (int i = 0; i < windows.size(); i++) {
            int window = windows.get(i);
            Block.Builder layer =
                    modules.layerUpToValues(network, i, attention.withWindow(window), window > 0 ? local : global);
            modules.projection(layer, "o_proj", attention.queryWidth(), hidden);
            layer.rmsNorm("self_attn.q_norm", attention.queryWidth())
                    .rmsNorm("self_attn.k_norm", attention.keyWidth())
                    .rmsNorm("post_attention_layernorm", hidden)
                    .rmsNorm("post_feedforward_layernorm", hidden);
            modules.gatedMlp(layer, "mlp", config.size("intermediate_size", 11_008));
        }
        return network.build(new Head.LanguageModel(modules.head(false)));
    }
}
