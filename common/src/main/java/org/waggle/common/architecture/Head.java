package org.waggle.common.architecture;

import java.io.Serializable;
import java.util.List;
import org.waggle.common.failure.Check;

/** The output of a {@link Network}, which makes it a decoder or an encoder. */
public sealed interface Head extends Serializable {
    /**
     * The LM head of a causal decoder, without a bias. The script's {@code finish} returns hidden states [tokens,
     * hidden], and the engine applies this head, a value head, or both.
     *
     * @param module the embeddings' module if the head is tied; otherwise the head's own, which the engine declares
     * @param logitScale multiplies the logits
     * @param softCap c in c tanh(logit / c), applied after the scale; 0 for none
     */
    record LanguageModel(String module, double logitScale, double softCap) implements Head {
        public LanguageModel {
            Check.that(logitScale > 0 && Double.isFinite(logitScale), "logit scale", logitScale, "must be > 0");
            Check.that(softCap >= 0 && Double.isFinite(softCap), "logit soft cap", softCap, "must be >= 0");
        }

        /** A head whose logits are used unchanged. */
        public LanguageModel(String module) {
            this(module, 1, 0);
        }
    }

    /**
     * The classification head of a bidirectional encoder. The script's {@code finish} applies it and returns logits
     * [sequences, labels].
     *
     * @param module the last linear layer, for which the engine declares a weight [labels, inputs] and a bias
     * @param inputs that layer's input width
     * @param otherModules declared modules that also belong to the head
     */
    record Classifier(String module, int inputs, List<String> otherModules) implements Head {
        public Classifier {
            otherModules = List.copyOf(otherModules);
        }
    }
}
