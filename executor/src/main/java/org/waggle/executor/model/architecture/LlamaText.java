package org.waggle.executor.model.architecture;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import org.waggle.common.architecture.Architecture;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Network;
import org.waggle.common.storage.Json;

/**
 * Llama, Qwen2 or Qwen3 as the text model of a multimodal family.
 *
 * @param modelType the {@code model_type} of {@code text_config}
 * @param family reads the settings
 * @param defaults values for absent keys, from the config class in transformers, which leaves them out of a nested
 *     configuration
 */
record LlamaText(String modelType, LlamaFamily family, Map<String, Object> defaults) implements Architecture {

    @Override
    public List<String> classes() {
        return family.classes();
    }

    @Override
    public Network read(ConfigNode stored) {
        ObjectNode merged = (ObjectNode) Json.tree(defaults);
        ConfigNode config = new ConfigNode(merged.setAll((ObjectNode) stored.node()), stored.where());
        return new LlamaWeights(family.config(config)).textModel();
    }
}
