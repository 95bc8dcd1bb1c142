package org.waggle.executor.architecture;

import java.util.List;
import org.waggle.common.architecture.Architecture;
import org.waggle.common.architecture.Attention;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Head;
import org.waggle.common.architecture.Network;
import org.waggle.common.architecture.RopeConfig;
import org.waggle.common.architecture.RotaryEmbedding;
import org.waggle.common.architecture.SlidingWindows;

/** Qwen3's mixture of experts (arXiv:2505.09388), with transformers' defaults. Training adds no load-balancing loss. */
record Qwen3Moe() implements Architecture {
    private static final int MAX_EXPERTS = 1 << 10;

    @Override
    public String modelType() {
        return "qwen3_moe";
    }

    @Override
    public List<String> classes() {
        return List.of("Qwen3MoeForCausalLM", "Qwen3MoeForSequenceClassification");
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
                mixture(modules, layer);
            } else {
                modules.gatedMlp(layer, "mlp", config.size("intermediate_size", 6144));
            }
        }
        return network.build(new Head.LanguageModel(modules.head(false)));
    }

    private static boolean isSparse(ConfigNode config, int layer) {
        return experts(config) > 0
                && (layer + 1) % config.size("decoder_sparse_step", 1) == 0
                && !config.integers("mlp_only_layers").contains(layer);
    }

    /**
     * Returns the number of experts, from {@code num_local_experts} or else {@code num_experts}. Transformers 5 renamed
     * the key.
     */
    private static int experts(ConfigNode config) {
        String key = config.has("num_local_experts") ? "num_local_experts" : "num_experts";
        int experts = config.integer(key, 128);
        if (experts < 0 || experts > MAX_EXPERTS) {
            throw config.invalid(key, "in [0, %d]".formatted(MAX_EXPERTS));
        }
        return experts;
    }

    private static void mixture(DecoderModules modules, Block.Builder layer) {
        ConfigNode config = modules.config();
        int experts = experts(config);
        int chosen = config.size("num_experts_per_tok", 8);
        if (chosen > experts) {
            throw config.invalid("num_experts_per_tok", "at most the number of experts, " + experts);
        }
        layer.setting("experts_per_token", chosen)
                .linear("mlp.gate", modules.hidden(), experts)
                .activations((long) chosen * modules.hidden())
                .routed((double) chosen / experts);
        for (int expert = 0; expert < experts; expert++) {
            modules.gatedMlp(layer, "mlp.experts." + expert, config.size("moe_intermediate_size", 768));
        }
    }
}
