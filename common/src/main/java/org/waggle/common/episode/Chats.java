package org.waggle.common.episode;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Problem;
import org.waggle.common.data.ToolCall;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;

/** Builds conversations in the message format of transformers' chat templates. */
public final class Chats {
    /** Key of a chat's messages. */
    public static final String MESSAGES = "messages";

    /** Key of a chat's tool schemas. */
    public static final String TOOLS = "tools";

    /** Key of a message's role. */
    public static final String ROLE = "role";

    /** Key of a message's text. */
    public static final String CONTENT = "content";

    private static final String FUNCTION = "function";
    private static final String NAME = "name";

    private Chats() {}

    /** Returns a problem's conversation; a text prompt becomes a user message. */
    public static Chat of(Problem problem) {
        if (!problem.chat().isEmpty()) {
            return problem.chat();
        }
        ObjectNode chat = JsonNodeFactory.instance.objectNode();
        chat.putArray(MESSAGES).add(message(Observation.user(problem.prompt())));
        return new Chat(chat.toString());
    }

    /**
     * Returns the chat with these tools in place of any that it had.
     *
     * @param schemas JSON objects, as {@link #toolSchema} and transformers' {@code get_json_schema} return them
     */
    public static Chat withTools(Chat chat, List<String> schemas) {
        ObjectNode tree = tree(chat);
        ArrayNode tools = tree.putArray(TOOLS);
        schemas.forEach(schema -> tools.add(object(schema, "tool schema")));
        return new Chat(tree.toString());
    }

    /** Returns the schema of a tool whose parameters are given as a JSON Schema. */
    public static String toolSchema(String name, String description, String parameters) {
        ObjectNode tool = JsonNodeFactory.instance.objectNode().put("type", FUNCTION);
        tool.putObject(FUNCTION)
                .put(NAME, name)
                .put("description", description)
                .set("parameters", object(parameters, "parameters of tool " + name));
        return tool.toString();
    }

    /** Returns the names of a chat's tools, in order. */
    public static List<String> toolNames(Chat chat) {
        return Json.elements(tree(chat).path(TOOLS))
                .map(tool -> function(tool).path(NAME).asText())
                .toList();
    }

    /**
     * Returns the {@code function} object of a tool schema or call in OpenAI's format, or the node itself if it has no
     * such wrapper.
     */
    public static JsonNode function(JsonNode tool) {
        return tool.hasNonNull(FUNCTION) ? tool.get(FUNCTION) : tool;
    }

    /** Appends text to the last message, after a separator unless that message is empty. */
    public static Chat appended(Chat chat, String separator, String text) {
        ObjectNode tree = tree(chat);
        JsonNode messages = tree.path(MESSAGES);
        ObjectNode last = (ObjectNode) messages.get(messages.size() - 1);
        if (last.path(CONTENT) instanceof ArrayNode parts) {
            parts.addObject().put("type", "text").put("text", separator + text);
        } else {
            String before = last.path(CONTENT).asText("");
            last.put(CONTENT, before.isEmpty() ? text : before + separator + text);
        }
        return new Chat(tree.toString());
    }

    /** Returns a turn as an assistant message. */
    public static ObjectNode message(Action action) {
        ObjectNode message =
                JsonNodeFactory.instance.objectNode().put(ROLE, "assistant").put(CONTENT, action.text());
        for (ToolCall call : action.calls()) {
            if (call.error().isEmpty()) {
                message.withArray("tool_calls")
                        .addObject()
                        .put("type", FUNCTION)
                        .putObject(FUNCTION)
                        .put(NAME, call.name())
                        .set("arguments", object(call.arguments(), "arguments of " + call.name()));
            }
        }
        return message;
    }

    /** Returns an observation as a user or tool message. */
    public static ObjectNode message(Observation observation) {
        ObjectNode message = JsonNodeFactory.instance.objectNode().put(ROLE, observation.role());
        if (!observation.name().isEmpty()) {
            message.put(NAME, observation.name());
        }
        return message.put(CONTENT, observation.content());
    }

    /**
     * Parses a chat.
     *
     * @throws RunException unless it is a JSON object with at least one message
     */
    public static ObjectNode tree(Chat chat) {
        ObjectNode tree = object(chat.json(), "chat");
        if (!(tree.path(MESSAGES) instanceof ArrayNode messages)
                || messages.isEmpty()
                || !Json.elements(messages).allMatch(JsonNode::isObject)) {
            throw RunException.input("Invalid chat: %.200s (must have a list of messages)", chat.json());
        }
        return tree;
    }

    private static ObjectNode object(String json, String what) {
        String reason = "must be a JSON object";
        try {
            if (Json.parse(json) instanceof ObjectNode object) {
                return object;
            }
        } catch (JsonProcessingException e) {
            reason += "; " + e.getOriginalMessage();
        }
        throw RunException.input("Invalid %s: %.200s (%s)", what, json, reason);
    }
}
