package org.waggle.executor.model.architecture;

import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.architecture.Architecture;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Head;
import org.waggle.common.architecture.Multimodal;
import org.waggle.common.architecture.Network;
import org.waggle.executor.engine.config.LayerOverrides;

/** The text models of Gemma 4, with transformers' defaults. Training adds no load-balancing loss for the experts. */
enum Gemma4 implements Architecture, LayerOverrides {
    /** E2B and E4B, which have per-layer embeddings; 26B-A4B, which has experts; and 31B. */
    STANDARD("gemma4", "Gemma4", 131_072, 512, 256),
    /** 12B, for which transformers has classes without per-layer embeddings and experts. */
    UNIFIED("gemma4_unified", "Gemma4Unified", 262_144, 1024, 0) {
        @Override
        public Network read(ConfigNode config) {
            config.require(PER_LAYER_WIDTH, 0);
            config.require(HAS_EXPERTS, false);
            return super.read(config);
        }
    };

    private static final String PER_LAYER_WIDTH = "hidden_size_per_layer_input";
    private static final String PER_LAYER_VOCABULARY = "vocab_size_per_layer_input";
    private static final String HAS_EXPERTS = "enable_moe_block";
    private static final int VOCABULARY = 262_144;
    private static final int MAX_EXPERTS = 1 << 10;

    private final String family;
    private final String classPrefix;
    private final int defaultPositions;
    private final int defaultWindow;
    private final int defaultPerLayerWidth;

    Gemma4(String family, String classPrefix, int defaultPositions, int defaultWindow, int defaultPerLayerWidth) {
        this.family = family;
        this.classPrefix = classPrefix;
        this.defaultPositions = defaultPositions;
        this.defaultWindow = defaultWindow;
        this.defaultPerLayerWidth = defaultPerLayerWidth;
    }

    /** Returns the architecture of the published folders, which nest this text model beside their encoders. */
    Multimodal multimodal() {
        return new Multimodal(family, List.of(classPrefix + "ForConditionalGeneration"), this, List.of());
    }

    @Override
    public String modelType() {
        return family + "_text";
    }

    @Override
    public List<String> classes() {
        return List.of(classPrefix + "ForCausalLM");
    }

    @Override
    public List<String> overridable() {
        return List.of("head_dim", "num_key_value_heads");
    }

    @Override
    public Network read(ConfigNode config) {
        DecoderModules modules = new DecoderModules(config, config.size("hidden_size", 2304));
        Gemma4Attention attention = new Gemma4Attention(modules, this, defaultWindow);
        int vocabulary = config.size("vocab_size", VOCABULARY);
        int positions = attention.maxPositions(config.size("max_position_embeddings", defaultPositions));
        Network.Builder network = modules.network("gemma4.py", vocabulary, positions);
        int perLayerWidth = config.integer(PER_LAYER_WIDTH, defaultPerLayerWidth);
        if (perLayerWidth < 0) {
            throw config.invalid(PER_LAYER_WIDTH, "at least 0");
        }
        network.outer()
                .setting("eps", config.number("rms_norm_eps", 1e-6))
                .setting("per_layer_width", perLayerWidth)
                .setting("experts_per_token", expertsPerToken(config))
                .activation(config, "hidden_activation", "gelu_pytorch_tanh")
                .activations(attention.sharedActivations());
        if (perLayerWidth > 0) {
            declarePerLayerEmbeddings(network.outer(), modules, vocabulary, attention.layers(), perLayerWidth);
        }
        for (int i = 0; i < attention.layers(); i++) {
            Block.Builder layer = network.layer("model.layers." + i + ".");
            attention.declare(layer, i);
            boolean isDoubleWide = config.flag("use_double_wide_mlp", false) && attention.readsSharedKeys(i);
            declareFeedForward(layer, modules, isDoubleWide ? 2 : 1, perLayerWidth);
        }
        return network.build(
                new Head.LanguageModel(modules.head(true), 1, config.number("final_logit_softcapping", 0)));
    }

    private static void declarePerLayerEmbeddings(
            Block.Builder outer, DecoderModules modules, int vocabulary, int layers, int width) {
        int entries = modules.config().size(PER_LAYER_VOCABULARY, VOCABULARY);
        if (entries < vocabulary) {
            throw modules.config().invalid(PER_LAYER_VOCABULARY, "at least vocab_size, " + vocabulary);
        }
        int total = Math.multiplyExact(layers, width);
        outer.embedding("model.embed_tokens_per_layer", entries, total)
                .linear("model.per_layer_model_projection", modules.hidden(), total)
                .rmsNorm("model.per_layer_projection_norm", width)
                // The norm's input and output, and all layers' inputs with their gradients, which last the whole pass.
                .activations(4L * total);
    }

    /** Declares all of a layer but its attention. */
    private static void declareFeedForward(
            Block.Builder layer, DecoderModules modules, int widening, int perLayerWidth) {
        ConfigNode config = modules.config();
        int hidden = modules.hidden();
        modules.gatedMlp(layer, "mlp", widening * config.size("intermediate_size", 9216));
        for (String norm : List.of("input", "post_attention", "pre_feedforward", "post_feedforward")) {
            layer.rmsNorm(norm + "_layernorm", hidden);
        }
        layer.buffer("layer_scalar", 1);
        if (perLayerWidth > 0) {
            layer.linear("per_layer_input_gate", hidden, perLayerWidth)
                    .linear("per_layer_projection", perLayerWidth, hidden)
                    .rmsNorm("post_per_layer_input_norm", hidden)
                    .activations(perLayerWidth);
        }
        if (expertsPerToken(config) > 0) {
            declareExperts(layer, config, hidden);
        }
    }

    /** Returns the number of experts that each token goes through, besides the MLP; 0 in a dense model. */
    private static int expertsPerToken(ConfigNode config) {
        if (!config.flag(HAS_EXPERTS, false)) {
            return 0;
        }
        int experts = config.size("num_experts");
        if (experts > MAX_EXPERTS) {
            throw config.invalid("num_experts", "in [1, %d]".formatted(MAX_EXPERTS));
        }
        if (config.size("top_k_experts") > experts) {
            throw config.invalid("top_k_experts", "at most the number of experts, " + experts);
        }
        return config.size("top_k_experts");
    }

    private static void declareExperts(Block.Builder layer, ConfigNode config, int hidden) {
        int experts = config.size("num_experts");
        int perToken = expertsPerToken(config);
        int width = config.size("moe_intermediate_size");
        layer.linear("router.proj", hidden, experts)
                .tensor("router.scale", hidden)
                .tensor("router.per_expert_scale", experts)
                .rmsNorm("post_feedforward_layernorm_1", hidden)
                .rmsNorm("pre_feedforward_layernorm_2", hidden)
                .rmsNorm("post_feedforward_layernorm_2", hidden)
                // The router's norm, and a token's copies and gated values in its experts.
                .activations(2L * hidden + perToken * ((long) hidden + width))
                .routed((double) perToken / experts)
                .stacked();
        // Transformers reads the experts only as two stacks. In this order, they are also written as those.
        IntStream.range(0, experts)
                .forEach(expert -> layer.linear("experts." + expert + ".gate_proj", hidden, width)
                        .linear("experts." + expert + ".up_proj", hidden, width));
        IntStream.range(0, experts).forEach(expert -> layer.linear("experts." + expert + ".down_proj", width, hidden));
    }
}
