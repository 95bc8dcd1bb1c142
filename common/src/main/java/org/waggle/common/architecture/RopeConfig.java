package org.waggle.common.architecture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;

/**
 * Reads the rotary embedding of a {@code config.json}: {@code rope_theta} and {@code rope_scaling} from transformers 4,
 * or {@code rope_parameters} from 5. As in transformers, {@code rope_scaling} wins. Unsupported settings throw a
 * {@link org.waggle.common.failure.RunException}.
 */
public final class RopeConfig {
    private static final String ORIGINAL = "original_max_position_embeddings";
    private static final String POSITIONS = "max_position_embeddings";
    private static final String THETA = "rope_theta";
    private static final String FRACTION = "partial_rotary_factor";
    private static final String FACTOR = "factor";
    private static final String ATTENTION_FACTOR = "attention_factor";

    private final ConfigNode config;
    private final ConfigNode parameters;

    private RopeConfig(ConfigNode config, ConfigNode parameters) {
        this.config = config;
        this.parameters = parameters;
    }

    /**
     * Reads the rotary embedding of a model family that rotates all features of each head, identically in all layers.
     */
    public static RotaryEmbedding read(ConfigNode config, double defaultTheta) {
        return requireWholeHeads(config, partial(config, defaultTheta, 1));
    }

    /** As {@link #read}, for a family that honors {@code partial_rotary_factor}. */
    public static RotaryEmbedding partial(ConfigNode config, double defaultTheta, double defaultFraction) {
        ConfigNode older = config.child("rope_scaling");
        ConfigNode parameters = older.node().isEmpty() ? config.child("rope_parameters") : older;
        return new RopeConfig(config, parameters).embedding(config.number(THETA, defaultTheta), defaultFraction);
    }

    /**
     * Reads the embedding of one layer type, for a family whose {@code rope_parameters} are nested by type.
     *
     * @param layerType {@code sliding_attention}, or {@code full_attention}, to which {@code rope_scaling} applies
     * @param thetaKey transformers 4's key for this type's base
     */
    public static RotaryEmbedding ofLayerType(
            ConfigNode config, String layerType, String thetaKey, double defaultTheta) {
        ConfigNode nested = config.child("rope_parameters");
        if (nested.has("rope_type") || nested.has(THETA)) {
            throw config.invalid("rope_parameters", "nested by layer type");
        }
        ObjectNode merged = JsonNodeFactory.instance.objectNode();
        if (nested.child(layerType).node() instanceof ObjectNode own) {
            merged.setAll(own);
        }
        if (layerType.equals(SlidingWindows.FULL)
                && config.child("rope_scaling").node() instanceof ObjectNode older) {
            merged.setAll(older);
        }
        ConfigNode parameters = new ConfigNode(merged, config.where());
        // Transformers ignores this key of YaRN in nested parameters, so its meaning would be ambiguous.
        parameters.require("truncate", true);
        return requireWholeHeads(
                config, new RopeConfig(config, parameters).embedding(config.number(thetaKey, defaultTheta), 1));
    }

    private static RotaryEmbedding requireWholeHeads(ConfigNode config, RotaryEmbedding rotary) {
        if (rotary.fraction() != 1) {
            throw config.unsupported(FRACTION, String.valueOf(rotary.fraction()), "1.0");
        }
        return rotary;
    }

    private RotaryEmbedding embedding(double defaultTheta, double defaultFraction) {
        for (Map.Entry<String, JsonNode> entry : parameters.node().properties()) {
            if (entry.getValue().isObject()) {
                throw config.unsupported("RoPE parameter", entry.getKey(), "the same for all layers");
            }
        }
        config.require("rope_interleaved", false);
        double fraction = parameters.number(FRACTION, config.number(FRACTION, defaultFraction));
        return new RotaryEmbedding(parameters.number(THETA, defaultTheta), scaling(), fraction);
    }

    private RopeScaling scaling() {
        String type = parameters.text("rope_type", parameters.text("type", "default"));
        return switch (type) {
            case "default" -> new RopeScaling.None();
            case "linear" -> new RopeScaling.Linear(parameters.number(FACTOR));
            case "llama3" ->
                new RopeScaling.Llama3(
                        parameters.number(FACTOR),
                        parameters.number("low_freq_factor"),
                        parameters.number("high_freq_factor"),
                        originalPositions());
            // Early Phi-3 checkpoints call LongRoPE "su" or "yarn".
            case "yarn" -> parameters.has("short_factor") ? longRope() : yarn();
            case "longrope", "su" -> longRope();
            default -> throw config.unsupported("rope type", type, "default, linear, llama3, yarn, longrope");
        };
    }

    private RopeScaling yarn() {
        // The key is required, but may be null.
        double factor = parameters.node().has(FACTOR) ? extension() : parameters.number(FACTOR);
        double mscale = parameters.number("mscale", 0);
        double allDimensions = parameters.number("mscale_all_dim", 0);
        double attention = mscale != 0 && allDimensions != 0
                ? magnitude(factor, mscale) / magnitude(factor, allDimensions)
                : magnitude(factor, 1);
        boolean truncate = parameters.flag("truncate", !parameters.node().has("truncate"));
        return new RopeScaling.Yarn(
                factor,
                originalPositions(),
                nonZero("beta_fast", 32),
                nonZero("beta_slow", 1),
                truncate,
                parameters.number(ATTENTION_FACTOR, attention));
    }

    private static double magnitude(double factor, double mscale) {
        return factor <= 1 ? 1 : 0.1 * mscale * Math.log(factor) + 1;
    }

    private double nonZero(String key, double otherwise) {
        return parameters.number(key, 0) == 0 ? otherwise : parameters.number(key);
    }

    private RopeScaling longRope() {
        double factor = extension();
        int original = originalPositions();
        double attention = factor <= 1 ? 1 : Math.sqrt(1 + Math.log(factor) / Math.log(original));
        return new RopeScaling.LongRope(
                parameters.numbers("short_factor"), original, parameters.number(ATTENTION_FACTOR, attention));
    }

    /** The ratio of the extended context length to the original one. */
    private double extension() {
        return parameters.has(FACTOR)
                ? parameters.number(FACTOR)
                : (double) config.integer(POSITIONS) / originalPositions();
    }

    private int originalPositions() {
        ConfigNode source = config.has(ORIGINAL) ? config : parameters;
        return source.has(ORIGINAL) ? source.size(ORIGINAL) : config.integer(POSITIONS);
    }
}
