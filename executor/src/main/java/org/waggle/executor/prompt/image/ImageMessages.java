package org.waggle.executor.prompt.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.storage.Json;

/** Reads and edits messages whose content is a list of text parts and image parts. */
public final class ImageMessages {
    /** The key of a content part's type. */
    public static final String TYPE = "type";

    /** The type of an image part, and the key of its payload. */
    public static final String IMAGE = "image";

    /** The type of a text part, and the key of its text. */
    public static final String TEXT = "text";

    /** Where an image stands in the text of a message, in the datasets of LLaVA, verl, ms-swift and LLaMA-Factory. */
    public static final String MARK = "<image>";

    private ImageMessages() {}

    /** Returns the image parts of a list of messages, in order. They are not copies. */
    public static List<ObjectNode> parts(JsonNode messages) {
        return Json.elements(messages).flatMap(message -> of(message).stream()).toList();
    }

    private static List<ObjectNode> of(JsonNode message) {
        return Json.elements(message.path(Chats.CONTENT))
                .filter(part -> part.path(TYPE).asText().equals(IMAGE))
                .map(ObjectNode.class::cast)
                .toList();
    }

    /** Whether a message has an image part. */
    public static boolean hasImage(JsonNode message) {
        return !of(message).isEmpty();
    }

    /** Returns a message's text, without its images. */
    public static String text(JsonNode message) {
        JsonNode content = message.path(Chats.CONTENT);
        return hasImage(message)
                ? Json.elements(content).map(part -> part.path(TEXT).asText("")).collect(Collectors.joining())
                : content.asText("");
    }

    /** Replaces a message's text, in place. Its images stay, and precede a text that differs in more than marks. */
    public static void setText(ObjectNode message, String text) {
        if (!hasImage(message)) {
            message.put(Chats.CONTENT, text);
        } else if (!text.equals(text(message)) && !text.replace(MARK, "").equals(text(message))) {
            List<ObjectNode> images = of(message);
            addText(message.putArray(Chats.CONTENT).addAll(images), text);
        }
    }

    /** Returns the number of {@link #MARK}s in the user's messages that have text instead of parts. */
    public static int marks(JsonNode messages) {
        return ofUser(messages)
                .mapToInt(message -> betweenMarks(message).length - 1)
                .sum();
    }

    /**
     * Gives messages without image parts a placeholder for each image, in place: at the {@link #marks} if there are as
     * many, and otherwise at the start of the first user message, as in TRL.
     */
    public static void place(JsonNode messages, int images) {
        if (marks(messages) == images) {
            ofUser(messages).forEach(ImageMessages::replaceMarks);
        } else {
            ofUser(messages).findFirst().ifPresent(first -> prependTo(first, images));
        }
    }

    private static Stream<ObjectNode> ofUser(JsonNode messages) {
        return Json.elements(messages)
                .filter(message -> message.path(Chats.ROLE).asText().equals("user"))
                .map(ObjectNode.class::cast);
    }

    private static String[] betweenMarks(JsonNode message) {
        return message.path(Chats.CONTENT).asText("").split(MARK, -1);
    }

    private static void replaceMarks(ObjectNode message) {
        String[] texts = betweenMarks(message);
        if (texts.length == 1) {
            return;
        }
        ArrayNode parts = message.putArray(Chats.CONTENT);
        for (int i = 0; i < texts.length; i++) {
            if (i > 0) {
                parts.addObject().put(TYPE, IMAGE);
            }
            if (!texts[i].isEmpty()) {
                addText(parts, texts[i]);
            }
        }
    }

    private static void prependTo(ObjectNode first, int images) {
        JsonNode content = first.path(Chats.CONTENT);
        ArrayNode parts = first.putArray(Chats.CONTENT);
        for (int i = 0; i < images; i++) {
            parts.addObject().put(TYPE, IMAGE);
        }
        if (content instanceof ArrayNode own) {
            parts.addAll(own);
        } else {
            addText(parts, content.asText(""));
        }
    }

    private static void addText(ArrayNode parts, String text) {
        parts.addObject().put(TYPE, TEXT).put(TEXT, text);
    }

    /** Returns a problem's conversation with a part for each image. A text prompt becomes a user message. */
    public static Chat conversation(Problem problem) {
        if (!ProblemImages.any(problem)) {
            return Chats.of(problem);
        }
        ObjectNode chat = Chats.tree(Chats.of(problem));
        if (parts(chat.path(Chats.MESSAGES)).isEmpty()) {
            place(chat.path(Chats.MESSAGES), ProblemImages.count(problem));
        }
        return new Chat(chat.toString());
    }
}
