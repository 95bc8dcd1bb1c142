package org.waggle.executor.model.architecture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.ImageInput;
import org.waggle.common.architecture.Multimodal;
import org.waggle.common.architecture.Network;

/** Qwen2.5-VL (arXiv:2502.13923): Qwen2 with multimodal RoPE in consecutive sections. */
final class Qwen25Vl extends VisionFamily {
    private static final String TYPE = "qwen2_5_vl";
    private static final String TIED = "tie_word_embeddings";

    private static final LlamaText TEXT = new LlamaText(
            "qwen2_5_vl_text",
            new Qwen2(),
            Map.of(
                    "vocab_size", 152_064,
                    "hidden_size", 8192,
                    "intermediate_size", 29_568,
                    "num_hidden_layers", 80,
                    "num_attention_heads", 64,
                    "num_key_value_heads", 8,
                    "max_window_layers", 80,
                    "rms_norm_eps", 1e-5,
                    "rope_theta", 1e6));

    Qwen25Vl() {
        super(new Multimodal(TYPE, List.of("Qwen2_5_VLForConditionalGeneration"), TEXT, List.of()));
    }

    @Override
    ImageInput images(ConfigNode config, Network network) {
        MultimodalRope rope = MultimodalRope.of(config, network, List.of(16, 24, 24));
        rope.parameters().require("mrope_interleaved", false);
        return new ImageInput(rope.consecutive(), false, 0);
    }

    /** The published checkpoints have the text model's keys at the root, and call their RoPE type {@code mrope}. */
    @Override
    ConfigNode current(ConfigNode stored) {
        ObjectNode keys = (stored.has(TEXT_CONFIG) ? stored.child(TEXT_CONFIG) : stored)
                .node()
                .deepCopy();
        ConfigNode text = new ConfigNode(keys, stored.where());
        if (text.text("model_type", "").equals(TYPE)) {
            keys.remove("model_type");
        }
        ConfigNode rope = MultimodalRope.parameters(text);
        if (rope.text("rope_type", rope.text("type", "")).equals("mrope")) {
            ((ObjectNode) rope.node()).put("rope_type", "default");
        }
        ObjectNode root = stored.node().deepCopy();
        // Some releases of transformers saved the tie only in text_config, so either place turns it on.
        root.put(TIED, stored.flag(TIED, false) || text.flag(TIED, false));
        return new ConfigNode(root.set(TEXT_CONFIG, keys), stored.where());
    }
}
