package org.waggle.executor.model.architecture;

import java.util.List;
import java.util.Map;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.ImageInput;
import org.waggle.common.architecture.Multimodal;
import org.waggle.common.architecture.Network;

/** Idefics3 (arXiv:2408.12637) and SmolVLM (arXiv:2504.05299): a Llama that reads an image's rows like text. */
final class Idefics3 extends VisionFamily {
    private static final LlamaText TEXT = new LlamaText(
            "llama",
            new Llama(),
            Map.of(
                    "vocab_size", 32_000,
                    "hidden_size", 4096,
                    "intermediate_size", 11_008,
                    "num_hidden_layers", 32,
                    "num_attention_heads", 32));

    Idefics3(String modelType, String classPrefix) {
        super(new Multimodal(
                modelType,
                List.of(classPrefix + "ForConditionalGeneration"),
                TEXT,
                List.of(),
                Multimodal.TEXT_MODEL_PREFIX));
    }

    @Override
    ImageInput images(ConfigNode config, Network network) {
        return ImageInput.PLAIN;
    }
}
