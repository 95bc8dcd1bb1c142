package org.waggle.executor.model.architecture;

import java.util.Arrays;
import org.waggle.common.architecture.Attention;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.RopeConfig;
import org.waggle.common.architecture.RopeScaling;
import org.waggle.common.architecture.RotaryEmbedding;

/**
 * The rotary embedding of one of Gemma 4's layer types. Its type "proportional" is p-RoPE (arXiv:2410.06205): the
 * frequencies are those of a whole head, with the lowest ones set to 0.
 *
 * @param whole the embedding if all pairs of features rotated
 * @param proportion share of the pairs that do, in [0, 1]
 */
record Gemma4Rope(RotaryEmbedding whole, double proportion) {
    private static final String PARAMETERS = "rope_parameters";
    private static final String PROPORTION = "partial_rotary_factor";
    private static final String THETA = "rope_theta";

    /** Reads the embedding of the layers that have some attention. */
    static Gemma4Rope of(ConfigNode config, Attention attention) {
        // Gemma 4 has no configurations from before the nested parameters, so the older keys have no known meaning.
        config.requireUnset("rope_scaling", THETA, PROPORTION);
        boolean slides = attention.window() > 0;
        if (!config.has(PARAMETERS)) {
            return new Gemma4Rope(
                    new RotaryEmbedding(slides ? 10_000 : 1_000_000, new RopeScaling.None()), slides ? 1 : 0.25);
        }
        String layerType = slides ? "sliding_attention" : "full_attention";
        ConfigNode own = config.child(PARAMETERS).child(layerType);
        if (!own.has(THETA)) {
            throw config.invalid(PARAMETERS, "nested by layer type, with a %s for %s".formatted(THETA, layerType));
        }
        if (!own.text("rope_type", own.text("type", "default")).equals("proportional")) {
            return new Gemma4Rope(RopeConfig.ofLayerType(config, layerType, THETA, own.number(THETA)), 1);
        }
        double proportion = own.number(PROPORTION, 1);
        if (proportion < 0 || proportion > 1) {
            throw own.invalid(PROPORTION, "in [0, 1]");
        }
        return new Gemma4Rope(
                new RotaryEmbedding(own.number(THETA), new RopeScaling.Linear(own.number("factor", 1))), proportion);
    }

    /** Returns the inverse frequencies, [headSize / 2]. */
    float[] inverseFrequencies(int headSize) {
        float[] inverse = whole.inverseFrequencies(headSize);
        Arrays.fill(inverse, (int) (proportion * headSize / 2), inverse.length, 0);
        return inverse;
    }
}
