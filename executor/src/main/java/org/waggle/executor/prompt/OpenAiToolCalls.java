package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;

/** Converts tool calls from OpenAI's wire format to the form that chat templates expect. */
final class OpenAiToolCalls {
    static final String CALLS = "tool_calls";
    static final String TOOLS = "tools";
    static final String ARGUMENTS = "arguments";
    static final String NAME = "name";

    /** The key under which OLMo's datasets and templates have a message's calls, as Python text. */
    static final String WRITTEN_CALLS = "function_calls";

    private static final String FUNCTION = "function";
    private static final String LEGACY_CALL = "function_call";

    private OpenAiToolCalls() {}

    /**
     * Normalizes a chat in place. Arguments that are not a JSON object stay as they are; {@link #validate} reports
     * them.
     *
     * @param render the chat template, which decides whether arguments are parsed
     */
    static ObjectNode normalize(ObjectNode chat, Function<ObjectNode, String> render) {
        removeIfEmpty(chat, TOOLS);
        for (JsonNode message : chat.path(Chats.MESSAGES)) {
            if (message instanceof ObjectNode object) {
                removeIfEmpty(object, CALLS);
                modernize(object);
            }
        }
        ToolTurnForms.standardize(chat, render);
        List<ObjectNode> encoded = functions(chat).stream()
                .filter(function -> function.path(ARGUMENTS).isTextual())
                .toList();
        if (!encoded.isEmpty() && takesObjects(chat, render)) {
            encoded.forEach(function -> function.set(ARGUMENTS, parsed(function.path(ARGUMENTS))));
        }
        return ToolTurnForms.untagResults(chat, render);
    }

    /** Removes a key whose value is an empty list. Llama 3's template tests only whether the tool keys exist. */
    private static void removeIfEmpty(ObjectNode object, String key) {
        if (object.path(key).isArray() && object.path(key).isEmpty()) {
            object.remove(key);
        }
    }

    private static void modernize(ObjectNode message) {
        if (message.hasNonNull(LEGACY_CALL) && !message.hasNonNull(CALLS)) {
            message.putArray(CALLS).addObject().put("type", FUNCTION).set(FUNCTION, message.remove(LEGACY_CALL));
        }
        // OpenAI's calls have null content, which many templates cannot concatenate.
        if ((message.hasNonNull(CALLS) || message.hasNonNull(WRITTEN_CALLS)) && !message.hasNonNull("content")) {
            message.put("content", "");
        }
        if (message.path("role").asText().equals(FUNCTION)) {
            message.put("role", "tool");
        }
    }

    /**
     * Returns whether the template accepts tool arguments as JSON objects. Some, such as DeepSeek's, paste arguments as
     * text, so an object fails or prints as a Python dict.
     */
    private static boolean takesObjects(ObjectNode chat, Function<ObjectNode, String> render) {
        ObjectNode probe = chat.deepCopy();
        functions(probe).forEach(function -> function.putObject(ARGUMENTS).put("waggle_probe", "x"));
        return TemplateProbe.unlessRefused(() -> !render.apply(probe).contains("{'waggle_probe'"))
                .orElse(false);
    }

    /** Parses arguments that are the text of a JSON object; returns any others unchanged. */
    static JsonNode parsed(JsonNode arguments) {
        if (!arguments.isTextual()) {
            return arguments;
        }
        String text = arguments.textValue();
        return Json.tryParse(text.isBlank() ? "{}" : text)
                .filter(JsonNode::isObject)
                .orElse(arguments);
    }

    /** Returns the objects that hold the name and arguments of each call in a chat; not copies. */
    static List<ObjectNode> functions(ObjectNode chat) {
        List<ObjectNode> functions = new ArrayList<>();
        for (JsonNode message : chat.path(Chats.MESSAGES)) {
            for (JsonNode call : message.path(CALLS)) {
                if (Chats.function(call) instanceof ObjectNode function) {
                    functions.add(function);
                }
            }
        }
        return functions;
    }

    static boolean isResult(JsonNode message) {
        return Set.of("tool", "ipython").contains(message.path("role").asText());
    }

    /**
     * Validates the calls of a message.
     *
     * @param number of the message, from 1
     */
    static void validate(JsonNode message, int number) {
        if (message.hasNonNull(CALLS) && !message.get(CALLS).isArray()) {
            throw RunException.input(
                    "Invalid tool_calls of message %d: %s (must be a list)", number, shown(message.get(CALLS)));
        }
        for (JsonNode call : message.path(CALLS)) {
            JsonNode function = Chats.function(call);
            if (!function.path(NAME).isTextual()) {
                throw RunException.input("Invalid tool call of message %d: %s (must have a name)", number, shown(call));
            }
            if (function.hasNonNull(ARGUMENTS)
                    && !parsed(function.get(ARGUMENTS)).isObject()) {
                throw RunException.input(
                        "Invalid tool call arguments of message %d: %s (must be a JSON object)",
                        number, shown(function.get(ARGUMENTS)));
            }
        }
    }

    private static String shown(JsonNode value) {
        return OneLine.of(value.toString());
    }
}
