package org.waggle.executor.model.architecture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Network;
import org.waggle.common.architecture.RopeConfig;
import org.waggle.common.architecture.RotaryEmbedding;
import org.waggle.common.architecture.SlidingWindows;
import org.waggle.common.storage.Json;
import org.waggle.executor.model.architecture.LlamaVariant.Multipliers;
import org.waggle.executor.model.architecture.LlamaVariant.Names;
import org.waggle.executor.model.architecture.LlamaVariant.QueryScaling;

/**
 * A decoder family whose layers are Llama's, apart from weight names, attention masks, RoPE tables or constants.
 * Subclasses override the parts that differ.
 */
abstract class LlamaFamily extends Family {
    static final String POSITIONS = "max_position_embeddings";
    static final String KEY_VALUE_HEADS = "num_key_value_heads";
    static final double DEFAULT_THETA = 10_000;

    private final Map<String, Object> defaults;

    /**
     * Creates a model family.
     *
     * @param defaults values for absent keys, from the family's config class in transformers; a key set to null does
     *     not get its default
     */
    LlamaFamily(String modelType, String classPrefix, Map<String, Object> defaults) {
        super(modelType, classPrefix + "ForCausalLM", classPrefix + "ForSequenceClassification");
        this.defaults = defaults;
    }

    @Override
    public Network read(ConfigNode stored) {
        return new LlamaWeights(config(stored)).network();
    }

    LlamaConfig config(ConfigNode stored) {
        ObjectNode merged = (ObjectNode) Json.tree(defaults);
        ConfigNode config = new ConfigNode(merged.setAll((ObjectNode) stored.node()), stored.where());
        config.oneOf("hidden_act", "silu", "swish");
        int hidden = config.integer("hidden_size");
        int layers = LlamaConfig.requireLayers(config.integer("num_hidden_layers"));
        int heads = config.integer("num_attention_heads");
        int headSize = config.integer("head_dim", hidden / Math.max(heads, 1));
        RotaryEmbedding rotary = rotary(config);
        int positions = rotary.maxPositions(config.integer(POSITIONS));
        // Phi-4-mini's window exceeds its context length, and attention is faster without one.
        List<Integer> windows = windows(config, layers).stream()
                .map(window -> window < positions ? window : 0)
                .toList();
        LlamaVariant variant = new LlamaVariant(
                windows,
                layersWithoutRope(config, layers),
                multipliers(config, headSize),
                queryScaling(config),
                names());
        return new LlamaConfig(
                config.integer("vocab_size"),
                hidden,
                intermediate(config),
                layers,
                heads,
                config.integer(KEY_VALUE_HEADS, heads),
                headSize,
                positions,
                rotary,
                config.number("rms_norm_eps", 1e-6),
                config.flag("tie_word_embeddings", false),
                optional(config),
                variant);
    }

    /** Returns the optional parameters of each layer: biases, and per-head query and key norms. */
    Set<OptionalParameter> optional(ConfigNode config) {
        Set<OptionalParameter> optional = attentionBiases(config);
        if (config.flag("mlp_bias", false)) {
            optional.add(OptionalParameter.GATE_UP_BIAS);
            optional.add(OptionalParameter.DOWN_BIAS);
        }
        return optional;
    }

    /** Returns each layer's sliding window. A family without windows refuses a configuration that turns them on. */
    List<Integer> windows(ConfigNode config, int layers) {
        List<Integer> none = SlidingWindows.read(config, layers, 0, layer -> false);
        if (config.has("sliding_window") && !upperWindows(config, layers).equals(none)) {
            throw config.unsupported("sliding_window", String.valueOf(config.integer("sliding_window")), "none");
        }
        return none;
    }

    RotaryEmbedding rotary(ConfigNode config) {
        return RopeConfig.read(config, DEFAULT_THETA);
    }

    Set<Integer> layersWithoutRope(ConfigNode config, int layers) {
        return Set.of();
    }

    Multipliers multipliers(ConfigNode config, int headSize) {
        return Multipliers.llama(headSize);
    }

    int intermediate(ConfigNode config) {
        return config.integer("intermediate_size");
    }

    QueryScaling queryScaling(ConfigNode config) {
        return QueryScaling.NONE;
    }

    Names names() {
        return Names.LLAMA;
    }

    /**
     * Returns each layer's sliding window by Qwen's rule: {@code use_sliding_window} gives a window to the layers from
     * {@code max_window_layers} on.
     */
    static List<Integer> upperWindows(ConfigNode config, int layers) {
        int window = config.flag("use_sliding_window", false) ? SlidingWindows.size(config, 4096) : 0;
        return SlidingWindows.read(config, layers, window, layer -> layer >= config.integer("max_window_layers", 28));
    }

    /** Returns the biases that {@code attention_bias} turns on, as a mutable set. */
    static Set<OptionalParameter> attentionBiases(ConfigNode config) {
        return config.flag("attention_bias", false)
                ? EnumSet.of(OptionalParameter.QUERY_KEY_VALUE_BIAS, OptionalParameter.OUTPUT_BIAS)
                : EnumSet.noneOf(OptionalParameter.class);
    }
}
