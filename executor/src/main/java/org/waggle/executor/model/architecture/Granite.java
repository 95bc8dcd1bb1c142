package org.waggle.executor.model.architecture;

import java.util.Map;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.executor.model.architecture.LlamaVariant.Multipliers;

/** Granite: Llama with multipliers on embeddings, attention scores, residual branches and logits. */
final class Granite extends LlamaFamily {
    Granite() {
        super("granite", "Granite", Map.of(POSITIONS, 2048));
    }

    @Override
    Multipliers multipliers(ConfigNode config, int headSize) {
        return multipliersOf(config);
    }

    static Multipliers multipliersOf(ConfigNode config) {
        return new Multipliers(
                factor(config, "embedding_multiplier"),
                factor(config, "attention_multiplier"),
                factor(config, "residual_multiplier"),
                1 / factor(config, "logits_scaling"));
    }

    private static double factor(ConfigNode config, String key) {
        double factor = config.number(key, 1);
        if (factor <= 0 || !Double.isFinite(factor)) {
            throw config.invalid(key, "> 0");
        }
        return factor;
    }
}
