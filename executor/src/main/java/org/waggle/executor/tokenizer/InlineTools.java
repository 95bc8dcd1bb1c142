package org.waggle.executor.tokenizer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import org.waggle.common.episode.Chats;
import org.waggle.common.recipe.ToolFormat;
import org.waggle.executor.jinja.Template;

/**
 * Writes tools into the text of messages, for chat templates without tool support: definitions into the system message,
 * calls into the assistant's, results into a user message.
 *
 * @param arguments key of a call's arguments
 * @param call format string around the JSON of a call
 * @param result format string around a result
 */
record InlineTools(String arguments, String call, String result) {
    private static final String ROLE = "role";
    private static final String CONTENT = "content";
    private static final String MESSAGES = "messages";

    /** JSON with Python's spacing, which is what models have seen in training. */
    private static final Template JSON = Template.of("{{ value | tojson }}");

    /** Returns the chat in a format; the argument is not modified. */
    static ObjectNode apply(ToolFormat format, ObjectNode chat) {
        return switch (format) {
            case TEMPLATE -> chat;
            case HERMES ->
                new InlineTools(
                                ToolCalls.ARGUMENTS,
                                "<tool_call>\n%s\n</tool_call>",
                                "<tool_response>\n%s\n</tool_response>")
                        .rewrite(chat);
            case LLAMA3_JSON -> new InlineTools("parameters", "%s", "%s").rewrite(chat);
        };
    }

    private ObjectNode rewrite(ObjectNode chat) {
        ObjectNode rewritten = chat.deepCopy();
        rewritten.remove(ToolCalls.TOOLS);
        ArrayNode messages = rewritten.putArray(MESSAGES);
        ArrayNode original = Messages.rendered(chat.path(MESSAGES));
        List<String> results = new ArrayList<>();
        for (int i = 0; i < original.size(); i++) {
            ObjectNode message = (ObjectNode) original.get(i);
            if (ToolCalls.isResult(message)) {
                results.add(result.formatted(content(message)));
            } else {
                messages.add(withCalls(message));
            }
            // Consecutive results share a message, because many templates require alternating roles.
            if (!results.isEmpty() && !ToolCalls.isResult(original.path(i + 1))) {
                messages.addObject().put(ROLE, "user").put(CONTENT, String.join("\n", results));
                results.clear();
            }
        }
        if (!chat.path(ToolCalls.TOOLS).isEmpty()) {
            ObjectNode system = messages.path(0).path(ROLE).asText().equals("system")
                    ? (ObjectNode) messages.get(0)
                    : messages.insertObject(0).put(ROLE, "system");
            append(system, "\n\n", definitions(chat.path(ToolCalls.TOOLS)));
        }
        return rewritten;
    }

    private ObjectNode withCalls(ObjectNode message) {
        List<String> calls = new ArrayList<>();
        for (JsonNode each : message.path(ToolCalls.CALLS)) {
            JsonNode function = Chats.function(each);
            ObjectNode written = message.objectNode()
                    .put(ToolCalls.NAME, function.path(ToolCalls.NAME).asText());
            written.set(
                    arguments,
                    function.hasNonNull(ToolCalls.ARGUMENTS)
                            ? function.get(ToolCalls.ARGUMENTS)
                            : message.objectNode());
            calls.add(call.formatted(json(written)));
        }
        if (!calls.isEmpty()) {
            message.remove(ToolCalls.CALLS);
            append(message, "\n", String.join("\n", calls));
        }
        return message;
    }

    private String definitions(JsonNode tools) {
        StringBuilder text = new StringBuilder("These tools are available:\n<tools>\n");
        tools.forEach(tool -> text.append(json(tool)).append('\n'));
        return text + "</tools>\nTo call one, write:\n"
                + call.formatted("{\"name\": NAME, \"%s\": JSON_OBJECT}".formatted(arguments));
    }

    private static void append(ObjectNode message, String separator, String text) {
        String before = content(message);
        message.put(CONTENT, before.isEmpty() ? text : before + separator + text);
    }

    private static String content(JsonNode message) {
        JsonNode content = message.path(CONTENT);
        return content.isContainerNode() ? json(content) : content.asText();
    }

    private static String json(JsonNode value) {
        return JSON.render(JsonNodeFactory.instance.objectNode().set("value", value), Prompts.DAY);
    }
}
