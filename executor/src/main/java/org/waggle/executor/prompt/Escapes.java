package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Collection;
import java.util.function.UnaryOperator;
import org.waggle.common.episode.Chats;

/**
 * Keeps text from being read as a control token. An escaped token has a mark inside, which survives the chat template
 * and at which {@link Continuation} splits the text.
 */
final class Escapes {
    /** A noncharacter and half of a surrogate pair. No valid text has the latter, so none loses a character. */
    static final String MARK = "\uFDD0\uDC00";

    private Escapes() {}

    /** Returns a text with each occurrence of the tokens escaped. */
    static String of(String text, Collection<String> tokens) {
        String escaped = text;
        for (String token : tokens) {
            int second = token.offsetByCodePoints(0, 1);
            escaped = escaped.replace(token, token.substring(0, second) + MARK + token.substring(second));
        }
        return escaped;
    }

    /** Returns the text that was escaped. */
    static String removed(String text) {
        return text.replace(MARK, "");
    }

    /** Escapes a message's content, its text parts and its reasoning, in place. */
    static void inMessage(JsonNode message, UnaryOperator<String> escape) {
        in(message, Chats.CONTENT, escape);
        message.path(Chats.CONTENT).forEach(part -> in(part, "text", escape));
        Messages.REASONING_KEYS.forEach(key -> in(message, key, escape));
    }

    private static void in(JsonNode parent, String key, UnaryOperator<String> escape) {
        if (parent instanceof ObjectNode object && object.path(key).isTextual()) {
            object.put(key, escape.apply(object.path(key).textValue()));
        }
    }
}
