package org.waggle.executor.engine.config;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.waggle.common.architecture.Architecture;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Multimodal;
import org.waggle.common.architecture.Network;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.network.NetworkShape;
import org.waggle.executor.text.tokenizer.UntrustedJson;

/**
 * Converts between a {@link TextShape} and the {@code config.json} of Hugging Face transformers 4 or 5. Unsupported
 * settings are rejected by name rather than computed incorrectly.
 */
public final class ModelConfig {
    private static final ObjectMapper JSON = new ObjectMapper();

    private ModelConfig() {}

    /**
     * Reads a shape.
     *
     * @param json content of {@code config.json}
     * @param where the file's path, for messages
     * @throws org.waggle.common.failure.RunException if a key is missing, invalid or unsupported
     */
    public static TextShape read(String json, String where) {
        try {
            return shape(new ConfigNode(UntrustedJson.tree(json, where), where));
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw RunException.input("Cannot read %s: %s", where, String.valueOf(e.getMessage()));
        }
    }

    /** Returns the configuration with another weight dtype; unchanged unless it declares a different one. */
    public static String withDtype(String json, String dtype) {
        ObjectNode config = parsed(json);
        // Transformers 4 reads one key, 5 the other.
        List<String> keys = List.of("dtype", "torch_dtype");
        List<ObjectNode> nodes = List.of(config, (ObjectNode) Multimodal.textKeys(config));
        if (nodes.stream()
                .flatMap(node -> keys.stream().map(node::path))
                .allMatch(stored -> stored.asText(dtype).equals(dtype))) {
            return json;
        }
        nodes.forEach(node -> keys.forEach(key -> node.put(key, dtype)));
        return config.toPrettyString() + "\n";
    }

    /** Returns the configuration with an LM head that is separate from the embeddings. */
    public static String untied(String json) {
        ObjectNode config = parsed(json);
        List.of(config, (ObjectNode) Multimodal.textKeys(config))
                // Transformers lets the key's older name win.
                .forEach(node -> node.put("tie_word_embeddings", false).remove("tie_embedding"));
        return config.toPrettyString() + "\n";
    }

    /** Parses a configuration that {@link #read} has accepted, in order to edit it. */
    static ObjectNode parsed(String json) {
        try {
            return (ObjectNode) JSON.readTree(json);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("Invalid configuration: not JSON", e);
        }
    }

    private static TextShape shape(ConfigNode config) {
        Architecture architecture = Architectures.of(config);
        QuantizationConfig.requireSupported(config);
        TextShape shape = NetworkShape.of((Network) architecture.read(config));
        QuantizationConfig.requireLayersFor(config, shape);
        // Transformers honors these two keys in every architecture.
        if (!(architecture instanceof LayerOverrides)) {
            config.require(LayerOverrides.KEY, "{}");
        }
        if (shape.hasLmHead()) {
            config.require("is_causal", true);
        }
        return Architectures.isClassifier(config) || !shape.hasLmHead() ? shape.asClassifier(labels(config)) : shape;
    }

    /**
     * Returns the number of class labels of a classification head, 2 by default. Transformers stores the labels' names
     * rather than their number.
     */
    private static int labels(ConfigNode config) {
        return config.has("id2label") ? config.child("id2label").node().size() : config.integer("num_labels", 2);
    }
}
