package org.waggle.executor.model.architecture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Multimodal;
import org.waggle.common.architecture.Network;

/** The text model beside a Pixtral vision tower: {@link Ministral3}, or the {@link Mistral} of Mistral Small 3.1. */
final class Mistral3 extends Family {
    private static final String TIED = "tie_word_embeddings";

    Mistral3() {
        super("mistral3", "Mistral3ForConditionalGeneration");
    }

    @Override
    public Network read(ConfigNode stored) {
        ConfigNode text = stored.child(VisionFamily.TEXT_CONFIG);
        LlamaFamily family = text.oneOf("model_type", "mistral", "ministral3").equals("mistral")
                ? new Mistral("mistral", "Mistral")
                : new Ministral3();
        ObjectNode keys = stored.node().deepCopy();
        // The outer class ties by default, unlike its text models. A stored LM head of its own is still read.
        keys.put(TIED, stored.flag(TIED, text.flag(TIED, true)));
        return new Multimodal(modelType(), classes(), family, List.of()).read(new ConfigNode(keys, stored.where()));
    }
}
