package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.common.episode.Chats;

/**
 * Converts tool turns that a dataset wrote for one model family, in place. A template that understands such a turn gets
 * it unchanged.
 */
final class ToolTurnForms {
    private static final List<String> RESULT_ROLES = List.of("observation", "tool_response", "function_response");
    private static final String TAG = "<tool_response>";
    private static final Pattern TAGGED = Pattern.compile("(?s)\\s*+<tool_response>\\n?(.*?)\\n?</tool_response>\\s*+");
    private static final String METADATA = "metadata";

    /** ChatGLM3's form of arguments, which only its own template can use. */
    private static final String PYTHON_CALL = "```python\ntool_call(";

    private ToolTurnForms() {}

    /**
     * Converts GLM's calls, which are a name in {@code metadata} with the arguments as content, and renames roles such
     * as {@code observation} to {@code tool}.
     */
    static ObjectNode standardize(ObjectNode chat, Function<ObjectNode, String> render) {
        for (String role : RESULT_ROLES) {
            List<ObjectNode> results = ChatJson.messages(chat, role);
            if (!results.isEmpty() && !reads(chat, role, Chats.CONTENT, render)) {
                results.forEach(result -> result.put(Chats.ROLE, "tool"));
            }
        }
        JsonNode messages = chat.path(Chats.MESSAGES);
        if (ChatJson.messages(chat, "assistant").stream().anyMatch(ToolTurnForms::hasName)
                && !reads(chat, "assistant", METADATA, render)) {
            for (int i = 0; i < messages.size(); i++) {
                if (messages.get(i) instanceof ObjectNode message && isCall(message, messages.path(i + 1))) {
                    message.putArray(OpenAiToolCalls.CALLS)
                            .addObject()
                            .put("type", "function")
                            .putObject("function")
                            .put(OpenAiToolCalls.NAME, message.remove(METADATA).asText())
                            .set(OpenAiToolCalls.ARGUMENTS, OpenAiToolCalls.parsed(message.path(Chats.CONTENT)));
                    message.put(Chats.CONTENT, "");
                }
            }
        }
        return chat;
    }

    private static boolean hasName(JsonNode message) {
        return message.path(METADATA).isTextual()
                && message.path(METADATA).asText().matches("[\\w.-]++")
                && !message.hasNonNull(OpenAiToolCalls.CALLS);
    }

    private static boolean isCall(JsonNode message, JsonNode next) {
        return message.path(Chats.ROLE).asText().equals("assistant")
                && hasName(message)
                && (OpenAiToolCalls.isResult(next)
                        || message.path(Chats.CONTENT).asText().contains(PYTHON_CALL)
                        || OpenAiToolCalls.parsed(message.path(Chats.CONTENT)).isObject());
    }

    /** Whether a key of a role's messages affects the rendered text. It does not if the template refuses the chat. */
    private static boolean reads(ObjectNode chat, String role, String key, Function<ObjectNode, String> render) {
        ObjectNode changed = chat.deepCopy();
        ChatJson.messages(changed, role).forEach(message -> message.put(key, "waggleprobe"));
        return TemplateProbe.unlessRefused(() -> !render.apply(changed).equals(render.apply(chat)))
                .orElse(false);
    }

    /** Removes the tags around Hermes' tool results if the template writes them itself. */
    static ObjectNode untagResults(ObjectNode chat, Function<ObjectNode, String> render) {
        if (ChatJson.messages(chat, "tool").stream()
                .noneMatch(result -> tags(result).matches())) {
            return chat;
        }
        ObjectNode probe = chat.deepCopy();
        ChatJson.messages(probe, "tool").forEach(result -> result.put(Chats.CONTENT, "waggleprobe"));
        if (render.apply(probe).replace("\n", "").contains(TAG + "waggleprobe")) {
            for (ObjectNode result : ChatJson.messages(chat, "tool")) {
                Matcher tagged = tags(result);
                if (tagged.matches()) {
                    result.put(Chats.CONTENT, tagged.group(1));
                }
            }
        }
        return chat;
    }

    private static Matcher tags(JsonNode result) {
        return TAGGED.matcher(result.path(Chats.CONTENT).asText());
    }
}
