package org.waggle.executor.tokenizer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import org.waggle.common.failure.RunException;

/**
 * The messages of a chat as templates expect them, and as transformers 5 hands them over: data sets fill the keys that
 * other messages have with null, and call a message's reasoning by several names.
 */
final class Messages {
    private static final String WEIGHT = "weight";
    private static final String THINKING = "thinking";
    private static final String REASONING = "reasoning_content";

    /** Names of a message's reasoning; the first that has one counts. */
    private static final List<String> NAMES = List.of(REASONING, THINKING, "reasoning");

    private Messages() {}

    /** Whether a message has {@code weight: 0}, by which OpenAI's fine-tuning format excludes a turn from the loss. */
    static boolean isMasked(JsonNode message) {
        return weight(message) == 0;
    }

    /** Validates the weights and tool calls of messages. */
    static void validate(JsonNode messages) {
        for (int i = 0; i < messages.size(); i++) {
            JsonNode message = messages.get(i);
            if (weight(message) != 0 && weight(message) != 1) {
                throw RunException.input(
                        "Invalid weight of message %d: %s (must be 0 or 1)", i + 1, message.get(WEIGHT));
            }
            ToolCalls.validate(message, i + 1);
        }
    }

    private static double weight(JsonNode message) {
        return message.hasNonNull(WEIGHT) ? message.get(WEIGHT).asDouble(Double.NaN) : 1;
    }

    /**
     * Messages for a template; those given stay as they are.
     *
     * @throws RunException if there are none, or one has no role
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

    /** Templates ask whether a key is there, or write what it has: a null says "None", or has no length. */
    private static ObjectNode rendered(ObjectNode message) {
        Optional<JsonNode> reasoning =
                NAMES.stream().filter(message::hasNonNull).map(message::get).findFirst();
        ObjectNode rendered = JsonNodeFactory.instance.objectNode();
        reasoning.ifPresent(said -> rendered.set(THINKING, said));
        message.properties().forEach(field -> {
            if (!field.getValue().isNull()) {
                rendered.set(field.getKey(), field.getValue());
            }
        });
        reasoning.ifPresent(said -> rendered.set(REASONING, said));
        return rendered;
    }
}
