package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import org.waggle.common.episode.Chats;
import org.waggle.executor.text.jinja.Template;
import org.waggle.executor.text.toolcall.PythonicCalls;

/**
 * Writes tools into the text of messages, for chat templates without tool support: definitions into the system message,
 * calls into the assistant's, results into a user message.
 *
 * @param arguments key of a call's arguments
 * @param before text before a turn's first call
 * @param between text between two calls
 * @param after text after the last call
 * @param result format string around a result
 * @param notation writes one call, which is the template's variable {@code value}
 */
record InlineTools(String arguments, String before, String between, String after, String result, Template notation) {
    /** JSON with Python's spacing, which is what models have seen in training. */
    private static final Template JSON = Template.of("{{ value | tojson }}");

    /** A Python call. Strings and containers are written as JSON, which is how LFM2 quotes them. */
    private static final Template PYTHON = Template.of("""
            {{ value.name }}({% if value.arguments is mapping %}{% for key, item in value.arguments | items %}\
            {{ key }}={{ item | tojson if item is iterable else item }}{{ ', ' if not loop.last }}{% endfor %}\
            {% else %}{{ value.arguments }}{% endif %})""");

    static final InlineTools HERMES = new InlineTools(
            OpenAiToolCalls.ARGUMENTS,
            "<tool_call>\n",
            "\n</tool_call>\n<tool_call>\n",
            "\n</tool_call>",
            "<tool_response>\n%s\n</tool_response>",
            JSON);
    static final InlineTools LLAMA3_JSON = new InlineTools("parameters", "", "\n", "", "%s", JSON);

    static final String BEFORE_DEFINITIONS = "These tools are available:\n<tools>\n";

    private static final String ROLE = "role";
    private static final String CONTENT = "content";

    /** Returns the format in which a turn's calls are one JSON list. */
    static InlineTools listed(String before, String after) {
        return new InlineTools(OpenAiToolCalls.ARGUMENTS, before, ", ", after, "%s", JSON);
    }

    /** Returns the format in which a turn's calls are one Python list. */
    static InlineTools pythonic(PythonicCalls tags) {
        return new InlineTools(OpenAiToolCalls.ARGUMENTS, tags.open() + "[", ", ", "]" + tags.close(), "%s", PYTHON);
    }

    /**
     * Returns a copy of the chat with its tool calls written as message text. Definitions and results are left to the
     * template.
     */
    ObjectNode rewriteCalls(ObjectNode chat) {
        ObjectNode rewritten = chat.deepCopy();
        ArrayNode messages = rewritten.putArray(Chats.MESSAGES);
        Messages.rendered(chat.path(Chats.MESSAGES)).forEach(message -> messages.add(withCalls((ObjectNode) message)));
        return rewritten;
    }

    /** Returns a copy of the chat with its definitions, calls and results as text. */
    ObjectNode rewrite(ObjectNode chat) {
        ObjectNode rewritten = withoutDefinitions(chat);
        if (!chat.path(OpenAiToolCalls.TOOLS).isEmpty()) {
            append(
                    system(rewritten.withArray(Chats.MESSAGES), ""),
                    "\n\n",
                    definitions(chat.path(OpenAiToolCalls.TOOLS)));
        }
        return rewritten;
    }

    /** As {@link #rewrite}, for a template that has no system role: the definitions begin the first message. */
    ObjectNode rewriteWithoutSystemRole(ObjectNode chat) {
        ObjectNode rewritten = withoutDefinitions(chat);
        if (!chat.path(OpenAiToolCalls.TOOLS).isEmpty()
                && rewritten.path(Chats.MESSAGES).path(0) instanceof ObjectNode first) {
            first.put(CONTENT, definitions(chat.path(OpenAiToolCalls.TOOLS)) + "\n\n" + content(first));
        }
        return rewritten;
    }

    /** Returns the leading system message, after inserting one with this content if there is none. */
    static ObjectNode system(ArrayNode messages, String content) {
        return messages.path(0).path(ROLE).asText().equals("system")
                ? (ObjectNode) messages.get(0)
                : messages.insertObject(0).put(ROLE, "system").put(CONTENT, content);
    }

    private ObjectNode withoutDefinitions(ObjectNode chat) {
        ObjectNode rewritten = chat.deepCopy();
        rewritten.remove(OpenAiToolCalls.TOOLS);
        ArrayNode messages = rewritten.putArray(Chats.MESSAGES);
        ArrayNode original = Messages.rendered(chat.path(Chats.MESSAGES));
        List<String> results = new ArrayList<>();
        for (int i = 0; i < original.size(); i++) {
            ObjectNode message = (ObjectNode) original.get(i);
            if (OpenAiToolCalls.isResult(message)) {
                results.add(result.formatted(content(message)));
            } else {
                messages.add(withCalls(message));
            }
            // Consecutive results share a message, because many templates require alternating roles.
            if (!results.isEmpty() && !OpenAiToolCalls.isResult(original.path(i + 1))) {
                messages.addObject().put(ROLE, "user").put(CONTENT, String.join("\n", results));
                results.clear();
            }
        }
        return rewritten;
    }

    private ObjectNode withCalls(ObjectNode message) {
        List<String> calls = new ArrayList<>();
        for (JsonNode each : message.path(OpenAiToolCalls.CALLS)) {
            JsonNode function = Chats.function(each);
            ObjectNode written = message.objectNode()
                    .put(
                            OpenAiToolCalls.NAME,
                            function.path(OpenAiToolCalls.NAME).asText());
            written.set(
                    arguments,
                    function.hasNonNull(OpenAiToolCalls.ARGUMENTS)
                            ? function.get(OpenAiToolCalls.ARGUMENTS)
                            : message.objectNode());
            calls.add(rendered(notation, written));
        }
        if (!calls.isEmpty()) {
            message.remove(OpenAiToolCalls.CALLS);
            append(message, "\n", before + String.join(between, calls) + after);
        }
        return message;
    }

    private String definitions(JsonNode tools) {
        StringBuilder text = new StringBuilder(BEFORE_DEFINITIONS);
        tools.forEach(tool -> text.append(json(tool)).append('\n'));
        return text + afterDefinitions();
    }

    String afterDefinitions() {
        return "</tools>\nTo call one, write:\n"
                + "%s{\"name\": NAME, \"%s\": JSON_OBJECT}%s".formatted(before, arguments, after);
    }

    private static void append(ObjectNode message, String separator, String text) {
        String content = content(message);
        message.put(CONTENT, content.isEmpty() ? text : content + separator + text);
    }

    private static String content(JsonNode message) {
        JsonNode content = message.path(CONTENT);
        return content.isContainerNode() ? json(content) : content.asText();
    }

    static String json(JsonNode value) {
        return rendered(JSON, value);
    }

    private static String rendered(Template template, JsonNode value) {
        return template.render(JsonNodeFactory.instance.objectNode().set("value", value), Prompts.DAY);
    }
}
