package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.executor.text.tokenizer.ReservedExtra;
import org.waggle.executor.text.tokenizer.UntrustedJson;

/** Builds a problem's chat and stored completions as the JSON that chat templates take. */
final class ChatJson {
    private ChatJson() {}

    /**
     * Returns a completion as messages: the problem's stored messages, with any reasoning or tool calls, if they end
     * with {@code text}; else a new assistant message.
     */
    static ArrayNode completion(Problem problem, String text) {
        ArrayNode stored = stored(problem, ReservedExtra.REPLY);
        JsonNode last = stored.path(stored.size() - 1);
        String content = last.path("content").asText("");
        return last.has("role") && (content.equals(text) || (content.isBlank() && text.isEmpty()))
                ? stored
                : stored.arrayNode().add(message("assistant", text));
    }

    static ArrayNode stored(Problem problem, String key) {
        JsonNode stored = ReservedExtra.json(problem, key);
        ArrayNode messages = stored instanceof ArrayNode list ? list : JsonNodeFactory.instance.arrayNode();
        return stored.isObject() ? messages.add(stored) : messages;
    }

    static ObjectNode userChat(String prompt) {
        ObjectNode chat = JsonNodeFactory.instance.objectNode();
        chat.putArray(Chats.MESSAGES).add(message("user", prompt));
        return chat;
    }

    static ObjectNode message(String role, String content) {
        return JsonNodeFactory.instance.objectNode().put("role", role).put("content", content);
    }

    /** Returns a chat's messages of one role; not copies. */
    static List<ObjectNode> messages(ObjectNode chat, String role) {
        return Json.elements(chat.path(Chats.MESSAGES))
                .filter(message -> message.path(Chats.ROLE).asText().equals(role))
                .map(ObjectNode.class::cast)
                .toList();
    }

    static ObjectNode parsed(Chat chat) {
        if (UntrustedJson.tree(chat.json(), "chat") instanceof ObjectNode object
                && object.path(Chats.MESSAGES).isArray()) {
            return object;
        }
        throw RunException.input("Invalid chat: %s (must be a JSON object with messages)", chat.json());
    }

    static boolean beginsWithSystem(ObjectNode chat) {
        return chat.path(Chats.MESSAGES).path(0).path("role").asText().equals("system");
    }
}
