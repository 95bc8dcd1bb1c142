package org.waggle.executor.score.reward.judge;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.waggle.common.storage.Json;

/** Finds the verdict in a JSON object at the end of an LLM judge's response. */
final class VerdictJson {
    private static final ObjectMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS, DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
            .enable(
                    JsonReadFeature.ALLOW_SINGLE_QUOTES,
                    JsonReadFeature.ALLOW_TRAILING_COMMA,
                    JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS)
            .build();

    /** Maximum number of opening braces tried as the start of the JSON object, which bounds the parsing time. */
    private static final int MAX_BRACES = 64;

    /**
     * Patterns for the verdict's JSON key, in order of precedence. {@code answer} comes last: next to a verdict key, it
     * more likely quotes the completion.
     */
    private static final List<Pattern> KEYS = List.of(
            Pattern.compile("(?i)(?:(?:final|overall|total)[-_ ]?)?" + VerdictText.LABEL),
            Pattern.compile("(?i)(?:is_?)?correct"),
            Pattern.compile("(?i)(?:final[-_ ]?)?(?:answer|result)"));

    private VerdictJson() {}

    /** Returns the values of the object's verdict fields; empty if the text does not end with a JSON object. */
    static Optional<List<String>> candidates(String text) {
        int start = text.endsWith("}") ? text.lastIndexOf('{') : -1;
        for (int tried = 0; start >= 0 && tried < MAX_BRACES; tried++) {
            try {
                return Optional.of(fields(JSON.readTree(text.substring(start))));
            } catch (JsonProcessingException e) {
                start = text.lastIndexOf('{', start - 1);
            }
        }
        return Optional.empty();
    }

    private static List<String> fields(JsonNode object) {
        return KEYS.stream()
                .map(key -> object.properties().stream()
                        .filter(field -> key.matcher(field.getKey()).matches())
                        .map(field -> text(field.getValue()))
                        .toList())
                .filter(values -> !values.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    private static String text(JsonNode value) {
        if (value.isBoolean()) {
            return value.asBoolean() ? "yes" : "no";
        }
        return value.isArray()
                ? Json.elements(value).map(VerdictJson::text).collect(Collectors.joining(","))
                : value.asText();
    }
}
