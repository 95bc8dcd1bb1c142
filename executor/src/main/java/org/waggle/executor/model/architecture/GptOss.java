package org.waggle.executor.model.architecture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.waggle.common.architecture.Attention;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Head;
import org.waggle.common.architecture.Network;
import org.waggle.common.architecture.RopeConfig;
import org.waggle.common.architecture.RotaryEmbedding;
import org.waggle.common.architecture.SlidingWindows;

/** OpenAI's gpt-oss (arXiv:2508.10925), with transformers' defaults. Training adds no load-balancing loss. */
final class GptOss extends Family {
    private static final String EXPERTS = "mlp.experts";

    GptOss() {
        super("gpt_oss", "GptOssForCausalLM", "GptOssForSequenceClassification");
    }

    @Override
    public Network read(ConfigNode stored) {
        ConfigNode config = withDefaults(stored);
        config.require("hidden_act", "silu");
        int hidden = config.size("hidden_size", 2880);
        Attention attention = new Attention(
                config.size("num_attention_heads", 64),
                config.size("num_key_value_heads", 8),
                config.size("head_dim", 64));
        String countKey = config.has("num_experts") ? "num_experts" : "num_local_experts";
        Experts experts = Experts.of(config, countKey, new Experts(128, 4, config.size("intermediate_size", 2880)));
        RotaryEmbedding rotary = RopeConfig.read(config, 150_000);
        DecoderModules modules = new DecoderModules(config, hidden);
        Network.Builder network = modules.network(
                "gpt_oss.py",
                config.size("vocab_size", 201_088),
                rotary.maxPositions(config.size("max_position_embeddings", 131_072)));
        network.outer()
                .setting("eps", config.number("rms_norm_eps", 1e-5))
                .setting("experts_per_token", experts.perToken())
                .setting("swiglu_alpha", positive(config, "swiglu_alpha", 1.702))
                .setting("swiglu_limit", positive(config, "swiglu_limit", 7));
        List<Integer> windows = SlidingWindows.read(
                config, config.size("num_hidden_layers", 36), SlidingWindows.size(config, 128), i -> i % 2 == 0);
        for (int i = 0; i < windows.size(); i++) {
            Block.Builder layer = modules.layer(network, i, attention.withWindow(windows.get(i)), rotary)
                    .sinks("self_attn.sinks")
                    .rmsNorm("input_layernorm", hidden)
                    .rmsNorm("post_attention_layernorm", hidden);
            declare(experts, layer, hidden);
        }
        return network.build(new Head.LanguageModel(modules.head(false)));
    }

    private static void declare(Experts experts, Block.Builder layer, int hidden) {
        int wide = experts.intermediate();
        layer.linear("mlp.router", hidden, experts.count())
                .bias()
                .activations((long) experts.perToken() * (hidden + 4L * wide))
                .routed((double) experts.perToken() / experts.count())
                .transposedExperts(EXPERTS, experts.count(), "gate_up_proj", hidden, 2 * wide)
                .transposedExperts(EXPERTS, experts.count(), "down_proj", wide, hidden);
    }

    /** Adds the defaults that differ from those of the readers that other families share. */
    private static ConfigNode withDefaults(ConfigNode config) {
        ObjectNode keys = config.node().deepCopy();
        keys.put("attention_bias", config.flag("attention_bias", true));
        keys.put("num_experts_per_tok", config.size("num_experts_per_tok", 4));
        if (!config.has("rope_parameters")) {
            keys.putObject("rope_parameters")
                    .put("rope_type", "yarn")
                    .put("factor", 32)
                    .put("truncate", false)
                    .put("original_max_position_embeddings", 4096);
        }
        return new ConfigNode(keys, config.where());
    }

    private static double positive(ConfigNode config, String key, double otherwise) {
        double value = config.number(key, otherwise);
        if (value <= 0) {
            throw config.invalid(key, "> 0");
        }
        return value;
    }
}
