package org.waggle.common.storage;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.Optional;

/** Reads the lists and objects that a table's cell holds as text. */
public final class CellJson {
    /** A parser that accepts single quotes, which pandas uses when it writes a list into a CSV cell. */
    private static final ObjectMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(JsonReadFeature.ALLOW_SINGLE_QUOTES)
            .build();

    private CellJson() {}

    /** Parses a string that holds a list or object in JSON or Python syntax. Returns any other value unchanged. */
    public static JsonNode parsed(JsonNode value) {
        String text = value.asText().stripLeading();
        if (!text.startsWith("[") && !text.startsWith("{")) {
            return value;
        }
        return read(text).or(() -> read(PythonRepr.asJson(text))).orElse(value);
    }

    private static Optional<JsonNode> read(String text) {
        try {
            return Optional.of(JSON.readTree(text));
        } catch (JsonProcessingException e) {
            return Optional.empty();
        }
    }
}
