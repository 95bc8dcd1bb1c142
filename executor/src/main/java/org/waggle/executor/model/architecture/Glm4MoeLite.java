package org.waggle.executor.model.architecture;

import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Head;
import org.waggle.common.architecture.Network;
import org.waggle.common.architecture.RopeConfig;
import org.waggle.common.architecture.RotaryEmbedding;

/**
 * GLM-4.7-Flash, with transformers' defaults: {@link LatentAttention}, and routed {@link Experts} beside shared ones.
 * Training changes none of the biases that balance the experts' load.
 */
final class Glm4MoeLite extends Family {
    private static final String MLP_TYPES = "mlp_layer_types";
    private static final String SPARSE = "sparse";

    /** Transformers uses this for the latent vectors, whatever {@code rms_norm_eps} is. */
    private static final double LATENT_EPSILON = 1e-6;

    Glm4MoeLite() {
        super("glm4_moe_lite", "Glm4MoeLiteForCausalLM");
    }

    @Override
    public Network read(ConfigNode config) {
        DecoderModules modules = new DecoderModules(config, config.size("hidden_size", 2048));
        LatentAttention attention = LatentAttention.of(config);
        RotaryEmbedding rotary = rotary(config);
        Network.Builder network = modules.network(
                "glm4_moe_lite.py",
                config.size("vocab_size", 154_880),
                rotary.maxPositions(config.size("max_position_embeddings", 202_752)));
        network.outer()
                .setting("eps", config.number("rms_norm_eps", 1e-5))
                .setting("latent_eps", LATENT_EPSILON)
                .setting("rotated_features", attention.rotated())
                .setting("normalize_shares", config.flag("norm_topk_prob", true) ? 1 : 0)
                .setting("routed_scale", config.number("routed_scaling_factor", 1.8))
                .activation(config, "hidden_act", "silu");
        List<Boolean> sparse = sparseLayers(config);
        for (int i = 0; i < sparse.size(); i++) {
            Block.Builder layer = network.layer("model.layers." + i + ".")
                    .rotary(rotary.inverseFrequencies(attention.rotated()), rotary.attentionFactor())
                    .rmsNorm("input_layernorm", modules.hidden())
                    .rmsNorm("post_attention_layernorm", modules.hidden());
            attention.declare(layer, modules);
            if (sparse.get(i)) {
                declareMixture(layer, modules);
            } else {
                modules.gatedMlp(layer, "mlp", config.size("intermediate_size", 10_240));
            }
        }
        return network.build(new Head.LanguageModel(modules.head(false)));
    }

    private static RotaryEmbedding rotary(ConfigNode config) {
        // Unlike in other families, it would also scale the attention scores.
        List.of("rope_scaling", "rope_parameters")
                .forEach(key -> config.child(key).requireUnset("mscale_all_dim"));
        return RopeConfig.read(config, 10_000);
    }

    private static List<Boolean> sparseLayers(ConfigNode config) {
        int layers = LlamaConfig.requireLayers(config.size("num_hidden_layers", 47));
        if (!config.has(MLP_TYPES)) {
            // Transformers ignores this key and vLLM reads it, so what a model means by another value is unknown.
            config.require("first_k_dense_replace", 1);
            return IntStream.range(0, layers).mapToObj(layer -> layer > 0).toList();
        }
        List<String> types = config.texts(MLP_TYPES);
        if (types.size() != layers || !List.of("dense", SPARSE).containsAll(types)) {
            throw config.invalid(MLP_TYPES, "dense or sparse for each of the %d layers".formatted(layers));
        }
        return types.stream().map(SPARSE::equals).toList();
    }

    private static void declareMixture(Block.Builder layer, DecoderModules modules) {
        ConfigNode config = modules.config();
        config.require("n_group", 1);
        Experts experts = Experts.of(config, "n_routed_experts", new Experts(64, 4, 1536));
        int shared = Math.multiplyExact(experts.intermediate(), config.size("n_shared_experts", 1));
        modules.gatedMlp(layer, "mlp.shared_experts", shared);
        experts.declareRouter(layer, modules.hidden());
        experts.declare(layer.routingBias("mlp.gate.e_score_correction_bias", experts.count()), modules);
    }
}
