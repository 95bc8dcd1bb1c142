package org.waggle.executor.engine.config;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.waggle.common.architecture.Architecture;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Multimodal;
import org.waggle.common.architecture.Network;
import org.waggle.common.failure.RunException;
import org.waggle.executor.architecture.LlamaConfig;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.network.NetworkShape;

/**
 * Converts between a {@link TextShape} and the {@code config.json} of Hugging Face transformers 4 or 5. Unsupported
 * settings are rejected by name rather than computed incorrectly.
 */
public final class ModelConfig {
    private static final ObjectMapper JSON = new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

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
            return shape(new ConfigNode(JSON.readTree(json), where));
        } catch (JsonProcessingException e) {
            throw RunException.input("Cannot read %s: not JSON (%s)", where, e.getOriginalMessage());
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw RunException.input("Cannot read %s: %s", where, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns the configuration of a plain Llama, readable by transformers 4 and 5.
     *
     * @param shape a shape with default rotary embeddings and none of the optional parameters
     * @param endOfSequence id of the EOS token
     * @param padding id of the padding token
     */
    public static String write(LlamaConfig shape, int endOfSequence, int padding) {
        double theta = shape.rotary().theta();
        ObjectNode config = JSON.createObjectNode();
        config.putArray("architectures").add("LlamaForCausalLM");
        config.put("model_type", "llama")
                .put("attention_bias", false)
                .put("attention_dropout", 0.0)
                .putNull("bos_token_id")
                .put("dtype", "float32")
                .put("torch_dtype", "float32")
                .put("eos_token_id", endOfSequence)
                .put("head_dim", shape.headSize())
                .put("hidden_act", "silu")
                .put("hidden_size", shape.hidden())
                .put("intermediate_size", shape.intermediate())
                .put("max_position_embeddings", shape.maxPositions())
                .put("mlp_bias", false)
                .put("num_attention_heads", shape.heads())
                .put("num_hidden_layers", shape.layers())
                .put("num_key_value_heads", shape.keyValueHeads())
                .put("pad_token_id", padding)
                .put("rms_norm_eps", shape.normEpsilon())
                .put("rope_theta", theta)
                .put("tie_word_embeddings", shape.tiedEmbeddings())
                .put("use_cache", true)
                .put("vocab_size", shape.vocabulary());
        config.putObject("rope_parameters").put("rope_theta", theta).put("rope_type", "default");
        return config.toPrettyString() + "\n";
    }

    /** Returns the configuration with another weight dtype; unchanged unless it declares a different one. */
    public static String withDtype(String json, String dtype) {
        try {
            ObjectNode config = (ObjectNode) JSON.readTree(json);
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
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("Invalid configuration: not JSON", e);
        }
    }

    /** Returns the configuration with an LM head that is separate from the embeddings. */
    public static String untied(String json) {
        try {
            ObjectNode config = (ObjectNode) JSON.readTree(json);
            List.of(config, (ObjectNode) Multimodal.textKeys(config))
                    // Transformers lets the key's older name win.
                    .forEach(node -> node.put("tie_word_embeddings", false).remove("tie_embedding"));
            return config.toPrettyString() + "\n";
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
