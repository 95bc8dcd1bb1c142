package org.waggle.executor.model.architecture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Head;
import org.waggle.common.architecture.Network;
import org.waggle.common.architecture.Script;

/**
 * The text model of Qwen3.5's mixture of experts: {@link Qwen35} with routed {@link Experts} and one shared expert in
 * each layer. Training adds no load-balancing loss.
 */
final class Qwen35Moe extends Family {
    /** Transformers' defaults where they differ from those of the dense model. */
    private static final Map<String, Integer> DEFAULTS =
            Map.of("hidden_size", 2048, "num_hidden_layers", 40, "num_key_value_heads", 2);

    Qwen35Moe() {
        super("qwen3_5_moe_text", "Qwen3_5MoeForCausalLM");
    }

    @Override
    public Network read(ConfigNode stored) {
        // Transformers ignores these keys of Qwen3-MoE here, so what a model means by another value is unknown.
        stored.require("norm_topk_prob", true);
        stored.require("decoder_sparse_step", 1);
        stored.require("mlp_only_layers", "[]");
        ConfigNode config = withDefaults(stored);
        DecoderModules modules = new DecoderModules(config, config.size("hidden_size"));
        Experts experts = Experts.of(config, "num_experts", new Experts(256, 8, 512));
        Script script = DecoderModules.script("qwen3_5_moe.py", "qwen3_5.py", "qwen3_moe.py");
        Network.Builder network = Qwen35.network(modules, script, layer -> declareMixture(layer, modules, experts));
        network.outer().setting("normalize_shares", 1);
        return network.build(new Head.LanguageModel(modules.head(false)));
    }

    private static ConfigNode withDefaults(ConfigNode config) {
        ObjectNode keys = config.node().deepCopy();
        DEFAULTS.forEach((key, value) -> keys.put(key, config.size(key, value)));
        return new ConfigNode(keys, config.where());
    }

    private static void declareMixture(Block.Builder layer, DecoderModules modules, Experts experts) {
        modules.gatedMlp(layer, "mlp.shared_expert", modules.config().size("shared_expert_intermediate_size", 512));
        layer.linear("mlp.shared_expert_gate", modules.hidden(), 1);
        experts.declareRouter(layer, modules.hidden());
        experts.declare(layer.stacked(), modules);
    }
}
