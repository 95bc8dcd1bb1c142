package org.waggle.executor.prompt;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.executor.prompt.image.ImageMessages;
import org.waggle.executor.prompt.image.ProblemImages;

/**
 * Renders a conversation as plain text for a model that lacks the policy's chat template: an LLM judge or an encoder.
 */
public final class Transcript {
    private static final ObjectMapper JSON = new ObjectMapper();

    private Transcript() {}

    /**
     * Returns a problem's tools, documents and messages, each message after its role, with any noted
     * {@link Instruction}. A plain prompt or a lone user message is returned as it is. Each image is named in its
     * place, whether the problem is a chat or not.
     */
    public static String of(Problem problem) {
        Chat chat = ProblemImages.any(problem) ? ImageMessages.conversation(problem) : problem.chat();
        Chat asked = Instruction.notedIn(problem)
                .map(instruction -> instruction.addedTo(chat.isEmpty() ? Chats.of(problem) : chat))
                .orElse(chat);
        return asked.isEmpty() ? problem.prompt() : ofChat(parse(problem, asked.json()));
    }

    /** Renders a completion's messages as text. A single message is not prefixed with its role. */
    static String ofCompletion(JsonNode messages) {
        return messages.size() == 1
                ? body(messages.path(0))
                : ofChat(JSON.createObjectNode().set(Chats.MESSAGES, messages));
    }

    static String ofChat(JsonNode chat) {
        List<String> parts = new ArrayList<>();
        for (String context : List.of("tools", "documents")) {
            if (!chat.path(context).isEmpty()) {
                parts.add(capitalized(context) + ": " + chat.path(context));
            }
        }
        JsonNode messages = chat.path(Chats.MESSAGES);
        if (parts.isEmpty() && messages.size() == 1 && speaker(messages.path(0)).equals("User")) {
            return body(messages.path(0));
        }
        messages.forEach(message -> parts.add(speaker(message) + ": " + body(message)));
        return String.join("\n\n", parts);
    }

    /** Returns the text of a dataset row's completion, followed by any tool calls in the completion's message. */
    public static String completion(Problem problem, String text) {
        JsonNode message = parse(problem, problem.extra().getOrDefault(Prompts.REPLY, "{}"));
        return text(message.path("content")).equals(text) ? body(message) : text;
    }

    /** Returns the text of a message's content; a part without text, such as an image, is named in brackets. */
    public static String text(JsonNode content) {
        if (!content.isArray()) {
            return plain(content);
        }
        List<String> parts = new ArrayList<>();
        for (JsonNode part : content) {
            String other = part.has("type") ? "[" + part.get("type").asText() + "]" : plain(part);
            parts.add(part.path("text").asText(other));
        }
        return String.join("\n", parts);
    }

    private static String speaker(JsonNode message) {
        String name = message.path("name").asText(message.path("tool_call_id").asText(""));
        return capitalized(message.path("role").asText()) + inParentheses(name);
    }

    private static String body(JsonNode message) {
        List<String> lines = new ArrayList<>(List.of(text(message.path("content"))));
        message.path("tool_calls").forEach(call -> lines.add(toolCall(call)));
        if (message.hasNonNull("function_call")) {
            lines.add(toolCall(message.get("function_call")));
        }
        lines.removeIf(String::isEmpty);
        return String.join("\n", lines);
    }

    private static String toolCall(JsonNode call) {
        JsonNode function = Chats.function(call);
        return "[Tool call%s: %s %s]"
                .formatted(
                        inParentheses(call.path("id").asText("")),
                        function.path("name").asText(),
                        plain(function.path("arguments")));
    }

    private static String plain(JsonNode value) {
        return value.isContainerNode() ? value.toString() : value.asText("");
    }

    private static String inParentheses(String name) {
        return name.isEmpty() ? "" : " (" + name + ")";
    }

    private static String capitalized(String word) {
        return word.isEmpty() ? word : word.substring(0, 1).toUpperCase(Locale.ROOT) + word.substring(1);
    }

    private static JsonNode parse(Problem problem, String json) {
        try {
            return JSON.readTree(json);
        } catch (JsonProcessingException e) {
            throw RunException.input(
                    "Cannot read the conversation%s: %s", Term.OF_PROBLEM.of(problem.id()), e.getOriginalMessage());
        }
    }
}
