package org.waggle.executor.model.architecture;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.SlidingWindows;
import org.waggle.executor.model.architecture.LlamaVariant.QueryScaling;

/** Ministral 3 (arXiv:2601.08584): {@link Mistral} with YaRN, whose queries grow beyond the original context length. */
final class Ministral3 extends LlamaFamily {
    private static final String ROPE = "rope_parameters";
    private static final String BETA = "llama_4_scaling_beta";
    private static final String ORIGINAL = "original_max_position_embeddings";
    private static final Map<String, Object> YARN = Map.ofEntries(
            Map.entry("rope_type", "yarn"),
            Map.entry("rope_theta", 1e6),
            Map.entry("factor", 16),
            Map.entry("mscale", 1),
            Map.entry("mscale_all_dim", 1),
            Map.entry(ORIGINAL, 16_384),
            Map.entry(BETA, 0.1));

    Ministral3() {
        super(
                "ministral3",
                "Ministral3",
                Map.of(POSITIONS, 262_144, KEY_VALUE_HEADS, 8, "head_dim", 128, "rms_norm_eps", 1e-5, ROPE, YARN));
    }

    @Override
    Set<OptionalParameter> optional(ConfigNode config) {
        return Set.of();
    }

    @Override
    List<Integer> windows(ConfigNode config, int layers) {
        return Collections.nCopies(layers, SlidingWindows.size(config, 0));
    }

    @Override
    QueryScaling queryScaling(ConfigNode config) {
        ConfigNode older = config.child("rope_scaling");
        ConfigNode rope = older.node().isEmpty() ? config.child(ROPE) : older;
        if (rope.number(BETA) < 0) {
            throw rope.invalid(BETA, ">= 0");
        }
        return new QueryScaling(rope.number(BETA), (config.has(ORIGINAL) ? config : rope).size(ORIGINAL));
    }
}
