package org.waggle.executor.model.architecture;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.SlidingWindows;

/**
 * Mistral (arXiv:2310.06825): no biases, and a sliding window in all layers or those that {@code layer_types} selects.
 * Transformers saves the latter as model type {@code ministral}.
 */
final class Mistral extends LlamaFamily {
    Mistral(String modelType, String classPrefix) {
        super(modelType, classPrefix, Map.of(POSITIONS, 131_072, KEY_VALUE_HEADS, 8));
    }

    @Override
    Set<OptionalParameter> optional(ConfigNode config) {
        return Set.of();
    }

    @Override
    List<Integer> windows(ConfigNode config, int layers) {
        return SlidingWindows.read(config, layers, SlidingWindows.size(config, 4096), layer -> true);
    }
}
