package org.waggle.executor.model.architecture;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.RopeConfig;
import org.waggle.common.architecture.RotaryEmbedding;
import org.waggle.common.architecture.SlidingWindows;
import org.waggle.executor.model.architecture.LlamaVariant.Names;

/**
 * Phi-3, Phi-3.5 and Phi-4 (arXiv:2404.14219): fused projections, and optionally a window, partial RoPE and LongRoPE.
 */
final class Phi3 extends LlamaFamily {
    Phi3() {
        super("phi3", "Phi3", Map.of(POSITIONS, 4096, "original_max_position_embeddings", 4096, "rms_norm_eps", 1e-5));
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
    RotaryEmbedding rotary(ConfigNode config) {
        return RopeConfig.partial(config, DEFAULT_THETA, 1);
    }

    @Override
    Names names() {
        return Names.PHI3;
    }
}
