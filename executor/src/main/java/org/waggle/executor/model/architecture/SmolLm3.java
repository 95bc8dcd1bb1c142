package org.waggle.executor.model.architecture;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.SlidingWindows;

/** SmolLM3: some layers, by default every fourth, have no position embedding (NoPE, arXiv:2305.19466). */
final class SmolLm3 extends LlamaFamily {
    SmolLm3() {
        super(
                "smollm3",
                "SmolLM3",
                Map.of(POSITIONS, 32_768, KEY_VALUE_HEADS, 4, "rope_theta", 2e6, "tie_word_embeddings", true));
    }

    @Override
    List<Integer> windows(ConfigNode config, int layers) {
        int window = config.flag("use_sliding_window", false) ? SlidingWindows.size(config, 0) : 0;
        return SlidingWindows.read(config, layers, window, layersWithoutRope(config, layers)::contains);
    }

    @Override
    Set<Integer> layersWithoutRope(ConfigNode config, int layers) {
        // Despite its name, the list has 1 for the layers that apply RoPE.
        List<Integer> rotates = config.integers("no_rope_layers");
        if (config.has("no_rope_layers") && rotates.size() < layers) {
            throw config.invalid("no_rope_layers", "a list of %d integers, one per layer".formatted(layers));
        }
        int interval = config.size("no_rope_layer_interval", 4);
        return IntStream.range(0, layers)
                .filter(layer -> rotates.isEmpty() ? (layer + 1) % interval == 0 : rotates.get(layer) == 0)
                .boxed()
                .collect(Collectors.toSet());
    }
}
