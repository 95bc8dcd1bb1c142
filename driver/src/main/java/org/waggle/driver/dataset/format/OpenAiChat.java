package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.stream.Collectors;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.executor.task.RowTask;

/**
 * OpenAI's fine-tuning files: conversations in {@code messages}, with optional {@code tools}. Weights and tool calls
 * are interpreted when a conversation is tokenized.
 */
record OpenAiChat() implements DatasetFormat {
    @Override
    public String name() {
        return "language modeling (OpenAI messages)";
    }

    @Override
    public boolean matches(Roles roles) {
        return roles.isIn(RowTask.MESSAGES, "messages");
    }

    /**
     * Adapts a message for chat templates, in place: the role {@code developer} becomes {@code system}, and a list of
     * text parts becomes a string. Rejects parts that are not text.
     */
    static void convert(ObjectNode message, String column) throws BadRow {
        if (message.path(RowMessages.ROLE).asText().equals("developer")) {
            message.put(RowMessages.ROLE, RowMessages.SYSTEM);
        }
        if (!(message.path(RowMessages.CONTENT) instanceof ArrayNode parts)) {
            return;
        }
        for (JsonNode part : parts) {
            String type = part.path("type").asText();
            if (type.matches("(input_)?(image|audio|video|file)(_url)?")) {
                throw new BadRow("column '%s' has a message with a part of type %s (must be text)", column, type);
            }
        }
        if (Json.elements(parts).allMatch(part -> part.path("text").isTextual())) {
            message.put(
                    RowMessages.CONTENT,
                    Json.elements(parts).map(part -> part.path("text").asText()).collect(Collectors.joining()));
        }
    }
}
