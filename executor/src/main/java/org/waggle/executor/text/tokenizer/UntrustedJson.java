package org.waggle.executor.text.tokenizer;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import org.waggle.common.failure.RunException;

/** Parses JSON from external sources. */
public final class UntrustedJson {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private UntrustedJson() {}

    /**
     * Parses JSON into a tree.
     *
     * @param source name of the input in error messages
     */
    public static JsonNode tree(String json, String source) {
        try {
            return MAPPER.readTree(json);
        } catch (JsonProcessingException e) {
            throw RunException.input("Cannot read %s: not JSON (%s)", source, e.getOriginalMessage());
        }
    }

    /** Parses one of a model's files. Returns an empty object if the file is missing or holds no object. */
    public static ObjectNode object(Map<String, String> files, String name) {
        return tree(files.getOrDefault(name, "{}"), name) instanceof ObjectNode object
                ? object
                : JsonNodeFactory.instance.objectNode();
    }
}
