package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.function.Function;
import org.waggle.common.data.Chat;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;
import org.waggle.executor.text.tokenizer.UntrustedJson;

/** A final assistant message that the model continues, as with transformers' {@code continue_final_message}. */
public final class Prefill {
    /** The template variable that marks the final message as a prefill. */
    public static final String KEY = "continue_final_message";

    private Prefill() {}

    /** Returns whether a conversation ends in a partial assistant message that the model must continue. */
    public static boolean isIn(Chat chat) {
        return chat.json().contains(KEY) && isIn(UntrustedJson.tree(chat.json(), "chat"));
    }

    static boolean isIn(JsonNode chat) {
        return chat.path(KEY).asBoolean() && last(chat).path("role").asText().equals("assistant");
    }

    /** Renders a prompt, up to the end of its prefill if it has one. */
    static String rendered(ObjectNode chat, Function<ObjectNode, String> template) {
        if (!isIn(chat)) {
            return template.apply(chat);
        }
        ObjectNode marked = chat.deepCopy().put("add_generation_prompt", false);
        String mark = String.valueOf(Turns.unused(chat.toString()));
        ContentParts.append((ObjectNode) last(marked), mark + " ");
        String text = template.apply(marked);
        int end = text.lastIndexOf(mark);
        if (end < 0) {
            throw RunException.input("Cannot continue the final assistant message: the model's chat template omits it");
        }
        // A template that trims messages would have trimmed the prefill too.
        return text.startsWith(" ", end + 1)
                ? text.substring(0, end)
                : text.substring(0, end).stripTrailing();
    }

    private static JsonNode last(JsonNode chat) {
        return chat.path(Chats.MESSAGES).path(chat.path(Chats.MESSAGES).size() - 1);
    }
}
