package org.waggle.common.storage;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Reads and writes the JSON of run files. Keys are in snake case, and all fields are required. */
public final class Json {
    private static final ObjectMapper MAPPER = new ObjectMapper()
            .setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);

    private Json() {}

    /** Converts a value to a tree, for embedding in another. */
    public static JsonNode tree(Object value) {
        return MAPPER.valueToTree(value);
    }

    /** Serializes a value on one line. */
    public static String line(Object value) {
        try {
            return MAPPER.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Cannot write %s as JSON".formatted(value.getClass()), e);
        }
    }

    /** Pretty-prints a value in UTF-8. */
    public static byte[] page(Object value) {
        try {
            return MAPPER.writerWithDefaultPrettyPrinter().writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Cannot write %s as JSON".formatted(value.getClass()), e);
        }
    }

    /** Parses UTF-8 JSON, rejecting trailing tokens. */
    public static JsonNode parse(byte[] text) throws IOException {
        return MAPPER.readTree(text);
    }

    /** Parses JSON, rejecting trailing tokens. */
    public static JsonNode parse(String text) throws JsonProcessingException {
        return MAPPER.readTree(text);
    }

    /** Parses a text that need not be JSON; empty if it is not. A blank text gives a missing node. */
    public static Optional<JsonNode> tryParse(String text) {
        try {
            return Optional.of(parse(text));
        } catch (JsonProcessingException e) {
            return Optional.empty();
        }
    }

    /** Streams the elements of an array or the values of an object. Spark 3.5's Jackson has no such method. */
    public static Stream<JsonNode> elements(JsonNode node) {
        return StreamSupport.stream(node.spliterator(), false);
    }

    /** Converts a node to a record, all of whose fields are required. Rejects null and an empty document. */
    public static <T> T as(JsonNode node, Class<T> type) throws JsonProcessingException {
        T value = MAPPER.treeToValue(node, type);
        if (value == null) {
            throw new JsonMappingException(null, "it is empty");
        }
        return value;
    }
}
