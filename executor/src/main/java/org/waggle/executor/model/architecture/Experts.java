package org.waggle.executor.model.architecture;

import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.ConfigNode;

/**
 * The routed experts of a layer in Qwen's and GLM's models, for {@code gated_mixture} of expert_routing.py.
 *
 * @param count number of experts
 * @param perToken number of experts that each token goes through
 * @param intermediate inner width of an expert's gated MLP
 */
record Experts(int count, int perToken, int intermediate) {
    private static final int MAX_COUNT = 1 << 10;

    /** Reads the sizes, with a family's key for the number of experts and its defaults. */
    static Experts of(ConfigNode config, String countKey, Experts defaults) {
        int count = config.integer(countKey, defaults.count);
        if (count < 0 || count > MAX_COUNT) {
            throw config.invalid(countKey, "in [0, %d]".formatted(MAX_COUNT));
        }
        int perToken = config.size("num_experts_per_tok", defaults.perToken);
        if (perToken > count) {
            throw config.invalid("num_experts_per_tok", "at most the number of experts, " + count);
        }
        return new Experts(count, perToken, config.size("moe_intermediate_size", defaults.intermediate));
    }

    /** Declares the router, and the copies of each token that it makes. */
    void declareRouter(Block.Builder layer, int hidden) {
        layer.setting("experts_per_token", perToken)
                .linear("mlp.gate", hidden, count)
                .activations((long) perToken * hidden);
    }

    /** Declares the experts, which must be the layer's last modules. */
    void declare(Block.Builder layer, DecoderModules modules) {
        layer.routed((double) perToken / count);
        for (int expert = 0; expert < count; expert++) {
            modules.expert(layer, "mlp.experts." + expert, intermediate);
        }
    }
}
