package org.waggle.executor.model.architecture;

import java.util.List;
import java.util.Map;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.ImageInput;
import org.waggle.common.architecture.Multimodal;
import org.waggle.common.architecture.Network;

/** The dense Qwen3-VL (arXiv:2511.21631): Qwen3 with interleaved multimodal RoPE, and DeepStack. */
final class Qwen3Vl extends VisionFamily {
    private static final String DEEPSTACK = "deepstack_visual_indexes";
    private static final int DEFAULT_DEEP_LAYERS = 3;

    private static final LlamaText TEXT = new LlamaText(
            "qwen3_vl_text",
            new Qwen3(),
            Map.of(
                    "vocab_size", 151_936,
                    "hidden_size", 4096,
                    "intermediate_size", 22_016,
                    "num_hidden_layers", 32,
                    "num_attention_heads", 32,
                    "max_position_embeddings", 128_000,
                    "rope_theta", 5e5));

    Qwen3Vl() {
        super(new Multimodal("qwen3_vl", List.of("Qwen3VLForConditionalGeneration"), TEXT, List.of()));
    }

    @Override
    ImageInput images(ConfigNode config, Network network) {
        // Unlike Qwen3, it has no sliding windows in transformers.
        config.child(TEXT_CONFIG).requireUnset("use_sliding_window");
        MultimodalRope rope = MultimodalRope.of(config, network, List.of(24, 20, 20));
        rope.parameters().require("mrope_interleaved", true);
        ConfigNode tower = config.child("vision_config");
        int deepLayers = tower.has(DEEPSTACK) ? tower.integers(DEEPSTACK).size() : DEFAULT_DEEP_LAYERS;
        if (deepLayers > network.layers().size()) {
            throw tower.invalid(
                    DEEPSTACK,
                    "at most one for each of the decoder's %d layers"
                            .formatted(network.layers().size()));
        }
        return new ImageInput(rope.interleaved(), false, deepLayers);
    }
}
