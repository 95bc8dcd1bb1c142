package org.waggle.executor.model.architecture;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.waggle.common.architecture.ConfigNode;

/** Qwen2 and Qwen2.5 (arXiv:2407.10671): queries, keys and values always have biases. */
final class Qwen2 extends LlamaFamily {
    Qwen2() {
        super("qwen2", "Qwen2", Map.of(POSITIONS, 32_768, KEY_VALUE_HEADS, 32));
    }

    @Override
    Set<OptionalParameter> optional(ConfigNode config) {
        return Set.of(OptionalParameter.QUERY_KEY_VALUE_BIAS);
    }

    @Override
    List<Integer> windows(ConfigNode config, int layers) {
        return upperWindows(config, layers);
    }
}
