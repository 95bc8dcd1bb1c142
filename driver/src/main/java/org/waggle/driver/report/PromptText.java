package org.waggle.driver.report;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.data.Chat;
import org.waggle.common.storage.Json;
import org.waggle.executor.prompt.image.ImageMessages;

/** Formats prompts for display. */
public final class PromptText {
    private PromptText() {}

    /** Returns a chat with several messages as {@code role: content} lines, and any other prompt unchanged. */
    public static String of(String prompt, Chat chat) {
        try {
            JsonNode messages = Json.parse(chat.json()).path("messages");
            return messages.size() < 2
                    ? prompt
                    : Json.elements(messages).map(PromptText::turn).collect(Collectors.joining("\n"));
        } catch (JsonProcessingException e) {
            return chat.json();
        }
    }

    private static String turn(JsonNode message) {
        return message.path("role").asText() + ": " + content(message);
    }

    /** Returns a message's text, with a mark for each image, followed by its tool calls as JSON. */
    static String content(JsonNode message) {
        if (ImageMessages.hasImage(message)) {
            return Json.elements(message.path("content"))
                    .map(part -> part.path(ImageMessages.TEXT).asText("[image]"))
                    .collect(Collectors.joining());
        }
        return Stream.of(message.path("content"), message.path("tool_calls"))
                .map(part -> part.isContainerNode() ? part.toString() : part.asText(""))
                .collect(Collectors.joining());
    }
}
