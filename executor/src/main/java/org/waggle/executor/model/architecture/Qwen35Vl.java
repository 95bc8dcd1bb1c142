package org.waggle.executor.model.architecture;

import java.util.List;
import org.waggle.common.architecture.Architecture;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.ImageInput;
import org.waggle.common.architecture.Multimodal;
import org.waggle.common.architecture.Network;

/** Qwen3.5 with its vision tower: the attention layers have interleaved multimodal RoPE. */
final class Qwen35Vl extends VisionFamily {
    static final Qwen35Vl DENSE = new Qwen35Vl(
            "qwen3_5",
            List.of("Qwen3_5ForConditionalGeneration", "Qwen3_5ForCausalLM", "Qwen3_5ForSequenceClassification"),
            new Qwen35());
    static final Qwen35Vl MOE = new Qwen35Vl(
            "qwen3_5_moe", List.of("Qwen3_5MoeForConditionalGeneration", "Qwen3_5MoeForCausalLM"), new Qwen35Moe());

    private Qwen35Vl(String modelType, List<String> classes, Architecture text) {
        super(new Multimodal(modelType, classes, text, List.of()));
    }

    @Override
    ImageInput images(ConfigNode config, Network network) {
        return new ImageInput(
                MultimodalRope.of(config, network, List.of(11, 11, 10)).interleaved(), false, 0);
    }
}
