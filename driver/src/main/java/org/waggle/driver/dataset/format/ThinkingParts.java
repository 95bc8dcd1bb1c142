package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.waggle.common.storage.CellJson;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.schema.RowValues;

/**
 * Reasoning among the parts of an assistant's content, as in Anthropic's and Mistral's APIs. Most chat templates would
 * print such a list as Python does.
 */
public final class ThinkingParts {
    private static final String TYPE = "type";
    private static final String THINKING = "thinking";
    private static final String REASONING = "reasoning_content";

    private ThinkingParts() {}

    /** Moves a message's thinking parts to its {@code reasoning_content}, in place, and returns it. */
    public static JsonNode moved(JsonNode value) {
        String speaker = value.hasNonNull(RowMessages.ROLE) ? RowMessages.ROLE : "from";
        String key = value.hasNonNull(RowMessages.CONTENT) ? RowMessages.CONTENT : "value";
        // Spark reads the list as JSON text if other messages have a string.
        if (value instanceof ObjectNode message
                && ShareGpt.ASSISTANT.matcher(message.path(speaker).asText()).matches()
                && CellJson.parsed(message.path(key)) instanceof ArrayNode parts
                && Json.elements(parts).anyMatch(ThinkingParts::isThinking)) {
            ArrayNode rest = message.putArray(key);
            List<String> reasoning = new ArrayList<>();
            for (String other : List.of(REASONING, THINKING, "reasoning")) {
                if (message.path(other).isTextual()) {
                    reasoning.add(message.remove(other).asText());
                }
            }
            for (JsonNode part : parts) {
                if (isThinking(part)) {
                    reasoning.add(text(part));
                } else {
                    rest.add(part);
                }
            }
            reasoning.removeIf(String::isBlank);
            if (!reasoning.isEmpty()) {
                message.put(REASONING, reasoning.stream().distinct().collect(Collectors.joining("\n\n")));
            }
        }
        return value;
    }

    /** A redacted part is encrypted, and so has no text. */
    private static boolean isThinking(JsonNode part) {
        return switch (part.path(TYPE).asText()) {
            case THINKING -> part.hasNonNull(THINKING) || part.hasNonNull("text");
            case "redacted_thinking" -> true;
            default -> false;
        };
    }

    /** Mistral's part holds a list of text parts. */
    private static String text(JsonNode part) {
        JsonNode value = RowValues.isEmpty(part.path(THINKING)) ? part.path("text") : part.path(THINKING);
        return CellJson.parsed(value) instanceof ArrayNode chunks
                        && Json.elements(chunks).allMatch(chunk -> chunk.has(TYPE))
                ? Json.elements(chunks).map(ThinkingParts::text).collect(Collectors.joining())
                : value.isContainerNode() ? value.toString() : value.asText("");
    }
}
