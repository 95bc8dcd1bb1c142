package org.waggle.executor.model.architecture;

import org.waggle.common.architecture.Attention;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Head;
import org.waggle.common.architecture.Network;
import org.waggle.common.architecture.RopeConfig;
import org.waggle.common.architecture.RotaryEmbedding;
import org.waggle.common.architecture.SlidingWindows;

/** Qwen3's mixture of experts (arXiv:2505.09388), with transformers' defaults. Training adds no load-balancing loss. */
final class Qwen3Moe extends Family {
    private static final int DEFAULT_EXPERTS = 128;

    Qwen3Moe() {
        super("qwen3_moe", "Qwen3MoeForCausalLM", "Qwen3MoeForSequenceClassification");
    }

    @Override
    public Network read(ConfigNode config) {
        int hidden = config.size("hidden_size", 2048);
        int heads = config.size("num_attention_heads", 32);
        Attention attention = new Attention(
                        heads, config.size("num_key_value_heads", 4), config.size("head_dim", hidden / heads))
                .withWindow(config.flag("use_sliding_window", false) ? SlidingWindows.size(config, 4096) : 0);
        RotaryEmbedding rotary = RopeConfig.read(config, 10_000);
        DecoderModules modules = new DecoderModules(config, hidden);
        Network.Builder network = modules.network(
                "qwen3_moe.py",
                config.size("vocab_size", 151_936),
                rotary.maxPositions(config.size("max_position_embeddings", 32_768)));
        network.outer()
                .setting("eps", config.number("rms_norm_eps", 1e-6))
                .setting("normalize_shares", config.flag("norm_topk_prob", false) ? 1 : 0)
                .activation(config, "hidden_act", "silu");
        for (int i = 0; i < config.size("num_hidden_layers", 24); i++) {
            Block.Builder layer = modules.layer(network, i, attention, rotary)
                    .rmsNorm("self_attn.q_norm", attention.headSize())
                    .rmsNorm("self_attn.k_norm", attention.headSize())
                    .activations(2L * (attention.queryWidth() + attention.keyWidth()))
                    .rmsNorm("input_layernorm", hidden)
                    .rmsNorm("post_attention_layernorm", hidden);
            if (isSparse(config, i)) {
                Experts experts = Experts.of(config, expertsKey(config), new Experts(DEFAULT_EXPERTS, 8, 768));
                experts.declareRouter(layer, hidden);
                experts.declare(layer, modules);
            } else {
                modules.gatedMlp(layer, "mlp", config.size("intermediate_size", 6144));
            }
        }
        return network.build(new Head.LanguageModel(modules.head(false)));
    }

    private static boolean isSparse(ConfigNode config, int layer) {
        return config.integer(expertsKey(config), DEFAULT_EXPERTS) != 0
                && (layer + 1) % config.size("decoder_sparse_step", 1) == 0
                && !config.integers("mlp_only_layers").contains(layer);
    }

    /** Returns the key of the number of experts, which transformers 5 renamed. */
    private static String expertsKey(ConfigNode config) {
        return config.has("num_local_experts") ? "num_local_experts" : "num_experts";
    }
}
