package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.function.Function;
import org.waggle.common.episode.Chats;
import org.waggle.executor.prompt.image.ImageMessages;

/** Message content as a list of typed parts, which the chat templates of multimodal models take. */
final class ContentParts {
    private static final String TEXT = ImageMessages.TEXT;
    private static final String TYPE = ImageMessages.TYPE;
    private static final String PROBE = "waggleprobe";

    private ContentParts() {}

    /** Turns content that is a string into one text part, in place, as TRL does for vision-language models. */
    static ArrayNode wrap(ArrayNode messages) {
        for (JsonNode message : messages) {
            if (message.path(Chats.CONTENT) instanceof TextNode text) {
                ((ObjectNode) message)
                        .putArray(Chats.CONTENT)
                        .addObject()
                        .put(TYPE, TEXT)
                        .set(TEXT, text);
            }
        }
        return messages;
    }

    /** Appends text to a message's content, in place. */
    static void append(ObjectNode message, String text) {
        if (!(message.path(Chats.CONTENT) instanceof ArrayNode parts)) {
            message.put(Chats.CONTENT, message.path(Chats.CONTENT).asText("") + text);
        } else if (parts.path(parts.size() - 1) instanceof ObjectNode last && last.hasNonNull(TEXT)) {
            last.put(TEXT, last.get(TEXT).asText() + text);
        } else {
            parts.addObject().put(TYPE, TEXT).put(TEXT, text);
        }
    }

    /** Whether a template, given as a function of messages, prints text parts but drops or rejects strings. */
    static boolean areNeededBy(Function<ArrayNode, String> template) {
        ArrayNode messages = JsonNodeFactory.instance.arrayNode().add(ChatJson.message("user", PROBE));
        return !prints(template, messages) && prints(template, wrap(messages));
    }

    private static boolean prints(Function<ArrayNode, String> template, ArrayNode messages) {
        return TemplateProbe.unlessRefused(() -> template.apply(messages).contains(PROBE))
                .orElse(false);
    }
}
