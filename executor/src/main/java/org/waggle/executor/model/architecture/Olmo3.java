package org.waggle.executor.model.architecture;

import java.util.List;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Network;
import org.waggle.common.architecture.RopeConfig;
import org.waggle.common.architecture.RotaryEmbedding;
import org.waggle.common.architecture.SlidingWindows;

/**
 * OLMo 3, with transformers' defaults: {@link Olmo2} with a sliding window in three of four layers. Only the other
 * layers scale their RoPE.
 */
final class Olmo3 extends Family {
    private static final double THETA = 500_000;

    Olmo3() {
        super("olmo3", "Olmo3ForCausalLM", "Olmo3ForSequenceClassification");
    }

    @Override
    public Network read(ConfigNode config) {
        RotaryEmbedding global = RopeConfig.ofLayerType(config, "full_attention", "rope_theta", THETA);
        RotaryEmbedding local = RopeConfig.ofLayerType(config, "sliding_attention", "rope_theta", THETA);
        List<Integer> windows = SlidingWindows.read(
                config,
                config.size("num_hidden_layers", 32),
                SlidingWindows.size(config, 4096),
                layer -> (layer + 1) % 4 != 0);
        return Olmo2.network(config, windows, global, local);
    }
}
