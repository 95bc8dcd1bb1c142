package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;
import org.waggle.executor.prompt.image.ImageMessages;

/**
 * Finds the parts of a conversation that a chat template silently omits: each is replaced by a numbered marker, which
 * must appear in the rendered text. Searching for the part itself would also match other messages that quote it.
 */
final class TemplateProbe {
    private static final Pattern MARKER = Pattern.compile("waggleprobe\\d++x");
    private static final String CONTENT = "content";
    private static final String REASONING = "reasoning_content";
    private static final Set<String> ROLES = Set.of("system", "user", "assistant", "tool");
    private static final String REMEDY =
            "set the model's prompts.tool-format to hermes or llama3-json, or use a template with tool support";

    private static final String SEVERAL_PARTS = "a message of several parts (store its content as one text)";
    private static final String STRUCTURE = "content that is a list or an object (store it as one text)";

    private final ObjectNode chat;
    private final ArrayNode messages;
    private final Map<String, String> parts = new LinkedHashMap<>();

    private TemplateProbe(ObjectNode original) {
        chat = original.deepCopy();
        messages = Messages.rendered(chat.path(Chats.MESSAGES));
        chat.set(Chats.MESSAGES, messages);
    }

    /** Returns the result of a trial rendering; empty if the template refuses the conversation. */
    static <T> Optional<T> unlessRefused(Supplier<T> trial) {
        try {
            return Optional.of(trial.get());
        } catch (RunException e) {
            return Optional.empty();
        }
    }

    /** Throws a {@link RunException} if the template omits a tool call or result. The calls must be valid. */
    static void requireToolTurns(ObjectNode chat, Function<ObjectNode, String> render) {
        requireWrittenCalls(chat, render);
        TemplateProbe probe = new TemplateProbe(chat);
        for (int i = 0; i < probe.messages.size(); i++) {
            probe.markTools((ObjectNode) probe.messages.get(i), i + 1);
        }
        List<String> omitted;
        try {
            omitted = probe.omitted(render);
        } catch (RunException e) {
            throw new RunException(
                    e.kind(), "%s; the conversation has tool calls (%s)".formatted(e.getMessage(), REMEDY), e);
        }
        if (!omitted.isEmpty()) {
            throw RunException.input(
                    "Cannot render %s: the model's chat template leaves it out (%s)", omitted.get(0), REMEDY);
        }
    }

    private static void requireWrittenCalls(ObjectNode chat, Function<ObjectNode, String> render) {
        TemplateProbe probe = new TemplateProbe(chat);
        for (int i = 0; i < probe.messages.size(); i++) {
            ObjectNode message = (ObjectNode) probe.messages.get(i);
            if (!message.path(OpenAiToolCalls.WRITTEN_CALLS).asText().isBlank()
                    && !message.has(OpenAiToolCalls.CALLS)) {
                message.put(OpenAiToolCalls.WRITTEN_CALLS, probe.marker("message " + (i + 1)));
            }
        }
        List<String> omitted = probe.omitted(render);
        if (!omitted.isEmpty()) {
            throw RunException.input(
                    "Cannot render function_calls of %s: the model's chat template leaves it out (store the calls in"
                            + " tool_calls, or use OLMo's template)",
                    omitted.get(0));
        }
    }

    /**
     * Throws a {@link RunException} if the template ignores the messages of a nonstandard role. A template may read
     * such a message as a switch without printing it, so any change of the rendered text counts.
     */
    static void requireKnownRoles(ObjectNode chat, Function<ObjectNode, String> render) {
        Set<String> seen = new HashSet<>(ROLES);
        for (JsonNode message : chat.path(Chats.MESSAGES)) {
            String role = message.path(Chats.ROLE).asText();
            if (!message.path(CONTENT).asText("").isBlank() && seen.add(role) && ignores(role, chat, render)) {
                throw RunException.input(
                        "Cannot render the role '%s': the model's chat template leaves its messages out (rename it to"
                                + " system, user, assistant or tool)",
                        role);
            }
        }
    }

    private static boolean ignores(String role, ObjectNode chat, Function<ObjectNode, String> render) {
        TemplateProbe probe = new TemplateProbe(chat);
        String original = render.apply(probe.chat.deepCopy());
        for (JsonNode message : probe.messages) {
            if (message.path(Chats.ROLE).asText().equals(role)) {
                ((ObjectNode) message).put(CONTENT, probe.marker(role));
            }
        }
        return render.apply(probe.chat).equals(original);
    }

    /**
     * Describes each part of a conversation that the chat template omits. Checks system messages, tool definitions, the
     * text that accompanies tool calls, the last message's reasoning, and content that is no string.
     */
    static List<String> omittedContext(ObjectNode chat, Function<ObjectNode, String> render) {
        TemplateProbe probe = new TemplateProbe(chat);
        if (Chats.function(probe.chat.path(OpenAiToolCalls.TOOLS).path(0)) instanceof ObjectNode tool) {
            tool.put(OpenAiToolCalls.NAME, probe.marker("the tool definitions (%s)".formatted(REMEDY)));
        } else {
            probe.messages.forEach(message -> probe.markDefinitions((ObjectNode) message));
        }
        if (probe.messages.path(probe.messages.size() - 1) instanceof ObjectNode last
                && !last.path(REASONING).asText().isBlank()) {
            String marker = probe.marker("the completion's reasoning (move it into the content to train on it)");
            last.put(REASONING, marker).put("thinking", marker).put("reasoning", marker);
        }
        for (JsonNode message : probe.messages) {
            String content = message.path(CONTENT).asText();
            if (message.path("role").asText().equals("system") && !content.isBlank()) {
                ((ObjectNode) message)
                        .put(CONTENT, content + probe.marker("a system message (move it into a user message)"));
            }
            if (message.has(OpenAiToolCalls.CALLS)
                    && !message.path(CONTENT).asText().isBlank()) {
                ((ObjectNode) message)
                        .put(CONTENT, probe.marker("the text beside a tool call (prompts.tool-format keeps it)"));
            }
            // Many templates render a list of parts as nothing.
            for (JsonNode part : message.path(CONTENT)) {
                if (isText(part)) {
                    ((ObjectNode) part).put("text", part.path("text").asText() + probe.marker(SEVERAL_PARTS));
                }
            }
        }
        List<String> omitted = probe.omitted(render);
        return omitted.isEmpty() && omitsStructure(chat, render) ? List.of(STRUCTURE) : omitted;
    }

    private static boolean isText(JsonNode part) {
        return part.path("type").asText().equals("text") && part.path("text").isTextual();
    }

    /**
     * Whether the template omits content that is an object, or an item of a list that is neither a text part nor an
     * image. Their keys are unknown, so this tests whether the text is the same without them.
     */
    private static boolean omitsStructure(ObjectNode chat, Function<ObjectNode, String> render) {
        JsonNode messages = chat.path(Chats.MESSAGES);
        for (int i = 0; i < messages.size(); i++) {
            for (JsonNode rest : withoutOneItem(messages.get(i).path(CONTENT))) {
                ObjectNode without = chat.deepCopy();
                ((ObjectNode) without.path(Chats.MESSAGES).get(i)).set(CONTENT, rest);
                if (unlessRefused(() -> render.apply(without).equals(render.apply(chat.deepCopy())))
                        .orElse(false)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** One item of each type stands for the others, so that a long list costs few renderings. */
    private static List<JsonNode> withoutOneItem(JsonNode content) {
        if (content instanceof ObjectNode object) {
            return object.isEmpty() ? List.of() : List.of(object.objectNode());
        }
        Map<String, JsonNode> byType = new LinkedHashMap<>();
        for (int i = 0; i < content.size(); i++) {
            JsonNode item = content.get(i);
            String type = item.path("type").asText();
            boolean isBlank =
                    item.isNull() || (item.isTextual() && item.asText().isBlank());
            if (!isBlank && !isText(item) && !type.equals(ImageMessages.IMAGE) && !byType.containsKey(type)) {
                ArrayNode rest = content.deepCopy();
                rest.remove(i);
                byType.put(type, rest);
            }
        }
        return List.copyOf(byType.values());
    }

    /**
     * Marks the tools that a message defines, as a list for GLM-4's template or as text for Phi-4-mini's and OLMo's.
     */
    private void markDefinitions(ObjectNode message) {
        String part = "the tool definitions inside a message (move them to the column tools)";
        String key = message.has(Chats.TOOLS) ? Chats.TOOLS : "functions";
        JsonNode tools = message.path(key);
        if (Chats.function(tools.path(0)) instanceof ObjectNode tool) {
            tool.put(OpenAiToolCalls.NAME, marker(part));
        } else if (tools.asText().contains(OpenAiToolCalls.NAME)) {
            message.put(key, marker(part));
        }
    }

    private void markTools(ObjectNode message, int number) {
        for (JsonNode call : message.path(OpenAiToolCalls.CALLS)) {
            ObjectNode function = (ObjectNode) Chats.function(call);
            String part = "the tool call of message " + number;
            function.put(OpenAiToolCalls.NAME, marker(part));
            ObjectNode arguments = message.objectNode().put("value", marker(part));
            function.set(
                    OpenAiToolCalls.ARGUMENTS,
                    function.path(OpenAiToolCalls.ARGUMENTS).isTextual()
                            ? message.textNode(arguments.toString())
                            : arguments);
        }
        if (OpenAiToolCalls.isResult(message)) {
            message.put(CONTENT, marker("the tool result of message " + number));
        }
    }

    private String marker(String part) {
        String marker = "waggleprobe" + parts.size() + "x";
        parts.put(marker, part);
        return marker;
    }

    private List<String> omitted(Function<ObjectNode, String> render) {
        if (!parts.isEmpty()) {
            MARKER.matcher(render.apply(chat)).results().forEach(found -> parts.remove(found.group()));
        }
        return List.copyOf(parts.values());
    }
}
