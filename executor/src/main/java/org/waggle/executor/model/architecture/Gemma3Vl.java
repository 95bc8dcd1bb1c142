package org.waggle.executor.model.architecture;

import java.util.List;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.ImageInput;
import org.waggle.common.architecture.Multimodal;
import org.waggle.common.architecture.Network;

/** Gemma 3 with its vision tower (arXiv:2503.19786): the tokens of an image attend to each other in both directions. */
final class Gemma3Vl extends VisionFamily {
    Gemma3Vl() {
        super(new Multimodal(
                "gemma3",
                List.of("Gemma3ForConditionalGeneration", "Gemma3ForSequenceClassification"),
                Gemma.GEMMA3,
                List.of("final_logit_softcapping")));
    }

    @Override
    ImageInput images(ConfigNode config, Network network) {
        return new ImageInput(List.of(), true, 0);
    }
}
