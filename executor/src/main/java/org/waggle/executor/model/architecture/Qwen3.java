package org.waggle.executor.model.architecture;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.waggle.common.architecture.ConfigNode;

/** Qwen3 (arXiv:2505.09388): queries and keys are normalized per head. */
final class Qwen3 extends LlamaFamily {
    Qwen3() {
        super("qwen3", "Qwen3", Map.of(POSITIONS, 32_768, KEY_VALUE_HEADS, 32, "head_dim", 128));
    }

    @Override
    Set<OptionalParameter> optional(ConfigNode config) {
        Set<OptionalParameter> optional = attentionBiases(config);
        optional.add(OptionalParameter.HEAD_NORMS);
        return optional;
    }

    @Override
    List<Integer> windows(ConfigNode config, int layers) {
        return upperWindows(config, layers);
    }
}
