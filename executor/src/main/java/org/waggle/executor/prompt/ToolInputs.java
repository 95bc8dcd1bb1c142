package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.waggle.common.episode.Chats;
import org.waggle.common.storage.Json;

/** Adapts a chat to chat templates that expect tools in a nonstandard form. Each method returns a copy. */
final class ToolInputs {
    static final String CALL_ID = "tool_call_id";

    /** Accepts the tool call ids that Mistral's templates require: nine letters or digits. */
    static final Predicate<String> IS_ID = Pattern.compile("[a-zA-Z0-9]{9}").asMatchPredicate();

    /** The default system message of a chat with tools, from Phi-4-mini's model card. */
    private static final String SYSTEM_WITH_TOOLS = "You are a helpful assistant with some tools.";

    private ToolInputs() {}

    /** Copies the tool definitions to {@code xml_tools}, where SmolLM3's first template reads them. */
    static ObjectNode asXmlTools(ObjectNode chat) {
        ObjectNode copy = chat.deepCopy();
        return copy.has(Chats.TOOLS) ? copy.set("xml_tools", copy.get(Chats.TOOLS)) : copy;
    }

    /**
     * Puts the tool definitions as JSON text in the system message's {@code tools}, where Phi-4-mini's template reads
     * them.
     */
    static ObjectNode inSystemMessage(ObjectNode chat) {
        ObjectNode copy = chat.deepCopy();
        ArrayNode functions = copy.arrayNode();
        copy.path(Chats.TOOLS).forEach(tool -> functions.add(Chats.function(tool)));
        if (!functions.isEmpty()) {
            InlineTools.system(copy.withArray(Chats.MESSAGES), SYSTEM_WITH_TOOLS)
                    .put(Chats.TOOLS, InlineTools.json(functions));
        }
        return copy;
    }

    /**
     * Moves the system message to the start of the last user message. Mistral's earlier templates write it there, but
     * drop it once another message follows. During an RL episode the system message stays in the context, so SFT
     * examples must keep it too.
     */
    static ObjectNode systemInLastQuestion(ObjectNode chat) {
        ObjectNode copy = chat.deepCopy();
        ArrayNode messages = copy.withArray(Chats.MESSAGES);
        if (hasText(messages.path(0), "system")) {
            Json.elements(messages)
                    .filter(message -> hasText(message, "user"))
                    .reduce((earlier, later) -> later)
                    .ifPresent(last ->
                            ((ObjectNode) last).put(Chats.CONTENT, text(messages.remove(0)) + "\n\n" + text(last)));
        }
        return copy;
    }

    private static boolean hasText(JsonNode message, String role) {
        return message.path(Chats.ROLE).asText().equals(role)
                && message.path(Chats.CONTENT).isTextual();
    }

    private static String text(JsonNode message) {
        return message.path(Chats.CONTENT).asText();
    }

    /**
     * Gives tool results the role {@code tool_response}, the only role by which Granite 3.0's template recognizes them.
     */
    static ObjectNode asToolResponses(ObjectNode chat) {
        ObjectNode copy = chat.deepCopy();
        for (JsonNode message : copy.path(Chats.MESSAGES)) {
            if (OpenAiToolCalls.isResult(message)) {
                ((ObjectNode) message).put(Chats.ROLE, "tool_response");
            }
        }
        return copy;
    }

    /** Assigns sequential ids to the tool calls and results that lack a valid id, which Mistral's templates require. */
    static ObjectNode withCallIds(ObjectNode chat) {
        ObjectNode copy = chat.deepCopy();
        Map<String, String> renamed = new HashMap<>();
        int results = 0;
        for (JsonNode message : copy.path(Chats.MESSAGES)) {
            int number = results;
            for (JsonNode call : message.path(OpenAiToolCalls.CALLS)) {
                String given = call.path("id").asText("");
                renamed.put(given, valid(given, number++));
                if (call instanceof ObjectNode object) {
                    object.put("id", renamed.get(given));
                }
            }
            renamed.remove("");
            if (OpenAiToolCalls.isResult(message)) {
                String given = message.path(CALL_ID).asText("");
                ((ObjectNode) message).put(CALL_ID, renamed.getOrDefault(given, valid(given, results++)));
            }
        }
        return copy;
    }

    private static String valid(String id, int number) {
        return IS_ID.test(id) ? id : String.format(Locale.ROOT, "call%05d", number % 100_000);
    }
}
