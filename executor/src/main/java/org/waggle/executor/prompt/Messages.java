package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;

/**
 * Normalizes chat messages for templates, as transformers 5 does. Datasets fill absent keys with null, and store
 * reasoning under various names.
 */
final class Messages {
    private static final String WEIGHT = "weight";
    static final String THINKING = "thinking";
    private static final String REASONING = "reasoning_content";

    /** Keys that may hold a message's reasoning; the first non-null one is used. */
    static final List<String> REASONING_KEYS = List.of(REASONING, THINKING, "reasoning");

    private Messages() {}

    /** Whether a message has {@code weight: 0}, by which OpenAI's fine-tuning format excludes a turn from the loss. */
    static boolean isMasked(JsonNode message) {
        return weight(message) == 0;
    }

    /** Validates each message's tool calls and its loss {@code weight}, which must be 0 or 1. */
    static void validate(JsonNode messages) {
        for (int i = 0; i < messages.size(); i++) {
            JsonNode message = messages.get(i);
            if (weight(message) != 0 && weight(message) != 1) {
                throw RunException.input(
                        "Invalid weight of message %d: %s (must be 0 or 1)", i + 1, message.get(WEIGHT));
            }
            OpenAiToolCalls.validate(message, i + 1);
        }
    }

    private static double weight(JsonNode message) {
        return message.hasNonNull(WEIGHT) ? message.get(WEIGHT).asDouble(Double.NaN) : 1;
    }

    /** Describes the first message whose content is a list or an object, which many templates cannot render. */
    static Optional<String> firstWithoutText(JsonNode messages) {
        for (int i = 0; i < messages.size(); i++) {
            JsonNode content = messages.get(i).path("content");
            if (content.isContainerNode()) {
                String what = Json.elements(content)
                        .map(part -> part.path("type").asText("text"))
                        .filter(type -> !type.equals("text"))
                        .findFirst()
                        .map("a part of type %s"::formatted)
                        .orElse(content.isArray() ? "a list" : "an object");
                return Optional.of("message %d has %s".formatted(i + 1, what));
            }
        }
        return Optional.empty();
    }

    /**
     * Returns a normalized copy of the messages.
     *
     * @throws RunException if they are not a list, or one has no role
     */
    static ArrayNode rendered(JsonNode messages) {
        if (!messages.isArray()) {
            throw RunException.input("Invalid messages: %s (must be a list of messages)", messages);
        }
        ArrayNode rendered = JsonNodeFactory.instance.arrayNode();
        for (JsonNode message : messages) {
            if (!message.path("role").isTextual()) {
                throw RunException.input("Invalid messages: %s (a message must have a role)", message);
            }
            rendered.add(rendered((ObjectNode) message));
        }
        return rendered;
    }

    /**
     * Unifies the reasoning keys and drops nulls, which a template would treat as present, print as "None" or fail to
     * take the length of.
     */
    private static ObjectNode rendered(ObjectNode message) {
        Optional<JsonNode> reasoning = REASONING_KEYS.stream()
                .filter(message::hasNonNull)
                .map(message::get)
                .findFirst();
        ObjectNode rendered = JsonNodeFactory.instance.objectNode();
        reasoning.ifPresent(value -> rendered.set(THINKING, value));
        message.properties().forEach(field -> {
            if (!field.getValue().isNull()) {
                rendered.set(field.getKey(), field.getValue());
            }
        });
        reasoning.ifPresent(value -> rendered.set(REASONING, value));
        return rendered;
    }
}
