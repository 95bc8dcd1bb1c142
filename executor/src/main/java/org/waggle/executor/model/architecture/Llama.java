package org.waggle.executor.model.architecture;

import java.util.Map;

/** Llama (arXiv:2302.13971). */
final class Llama extends LlamaFamily {
    Llama() {
        super("llama", "Llama", Map.of(POSITIONS, 2048));
    }
}
