package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.List;
import java.util.Optional;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.Values;

/** Reads conversations out of rows, or says what is wrong with them. */
public final class Messages {
    static final String ROLE = "role";
    static final String CONTENT = "content";

    private static final ObjectMapper JSON = new ObjectMapper();

    private Messages() {}

    /** A copy of the conversation in a column, with at least one message. */
    public static ArrayNode of(JsonNode row, String column) throws BadRow {
        ArrayNode messages = list(Values.present(row, column), column);
        if (messages.isEmpty()) {
            throw new BadRow("column '%s' is empty", column);
        }
        for (JsonNode message : messages) {
            if (!message.path(ROLE).isTextual()) {
                throw new BadRow(
                        "column '%s' has a message without role (it has: %s)",
                        column, String.join(", ", Values.names(message)));
            }
        }
        return messages;
    }

    /** A copy of a list, also one that is written as JSON into a column of text. */
    static ArrayNode list(JsonNode value, String column) throws BadRow {
        JsonNode list = value.isTextual() ? parsed(value.textValue()) : value;
        if (list instanceof ArrayNode array) {
            return array.deepCopy();
        }
        throw new BadRow("column '%s' is %s (must be a list)", column, Values.kind(list));
    }

    private static JsonNode parsed(String text) {
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            return JSON.getNodeFactory().textNode(text);
        }
    }

    /** A reply: a text, or the last message of a conversation; nothing where there is none. */
    static Optional<String> reply(JsonNode row, String column) throws BadRow {
        Optional<JsonNode> value = Values.optional(row, column);
        if (value.isEmpty()) {
            return Optional.empty();
        }
        if (value.get().isTextual()) {
            return value.map(JsonNode::textValue).filter(text -> !text.isBlank());
        }
        ArrayNode messages = of(row, column);
        return Optional.of(said(messages.get(messages.size() - 1), column));
    }

    /** The text of a message that a conversation ends with. */
    static String said(JsonNode message, String column) throws BadRow {
        JsonNode content = message.path(CONTENT);
        if (!content.isTextual() || content.textValue().isBlank()) {
            throw new BadRow(
                    "column '%s' ends with a message whose content is %s (must be text)",
                    column, content.isTextual() ? "empty" : Values.kind(content));
        }
        return content.textValue();
    }

    /** How many messages of a conversation follow the question of its problem; 1 if it doesn't repeat the question. */
    public static int afterQuestion(ArrayNode messages, Problem problem) throws BadRow {
        if (!problem.chat().isEmpty()) {
            JsonNode asked = parsed(problem.chat().json()).path("messages");
            for (int i = 0; i < asked.size(); i++) {
                if (!asked.get(i).equals(messages.path(i))) {
                    return 1;
                }
            }
            return messages.size() - asked.size();
        }
        for (int i = messages.size() - 2; i >= 0; i--) {
            if (messages.get(i)
                    .path(CONTENT)
                    .asText()
                    .strip()
                    .equals(problem.prompt().strip())) {
                return messages.size() - 1 - i;
            }
        }
        return 1;
    }

    /** What people and rewards read of a conversation: the last thing that the user said. */
    static String question(ArrayNode messages) throws BadRow {
        for (int i = messages.size() - 1; i >= 0; i--) {
            if (messages.get(i).path(ROLE).asText().equals("user")) {
                return Values.any(messages.get(i), CONTENT);
            }
        }
        throw new BadRow("the conversation has no message of the user");
    }

    /** The texts of a conversation; none of what isn't text. */
    public static List<String> contents(Chat chat) {
        return chat.isEmpty() ? List.of() : parsed(chat.json()).path("messages").findValuesAsText(CONTENT);
    }

    static boolean isAssistants(JsonNode message) {
        return message.path(ROLE).asText().equals("assistant");
    }
}
