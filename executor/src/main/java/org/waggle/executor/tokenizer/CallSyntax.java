package org.waggle.executor.tokenizer;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Problem;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;

/** How a model writes tool calls. Calls inside its reasoning are text. */
public enum CallSyntax {
    /** JSON objects in {@code <tool_call>} tags, as Hermes and Qwen write them. */
    TAGGED("<tool_call>\\s*\\{\"name\": \"probe_call\"") {
        @Override
        Action parseAfterReasoning(String text) {
            StringBuilder rest = new StringBuilder();
            List<ToolCall> calls = new ArrayList<>();
            int done = 0;
            for (int open = text.indexOf(OPEN); open >= 0; open = text.indexOf(OPEN, done)) {
                int close = closingTag(text, open + OPEN.length());
                int end = close < 0 ? text.length() : close + CLOSE.length();
                ToolCall call = close < 0
                        ? ToolCall.malformed("the tool call has no " + CLOSE)
                        : call(text.substring(open + OPEN.length(), close));
                rest.append(text, done, call.error().isEmpty() ? open : end);
                calls.add(call);
                done = end;
            }
            rest.append(text, done, text.length());
            return new Action(calls.isEmpty() ? text : rest.toString().stripTrailing(), calls);
        }
    },

    /** A turn that is one JSON object, as Llama 3 writes it. */
    BARE("\\{\"name\": \"probe_call\", \"parameters\"") {
        @Override
        Action parseAfterReasoning(String text) {
            String json = text.strip().replaceFirst("\\A<\\|python_tag\\|>\\s*", "");
            if (!json.startsWith("{") || !json.contains("\"name\"") || !HAS_ARGUMENTS.test(json)) {
                return new Action(text);
            }
            ToolCall call = call(json);
            return new Action(call.error().isEmpty() ? "" : text, List.of(call));
        }
    };

    private static final String OPEN = "<tool_call>";
    private static final String CLOSE = "</tool_call>";
    private static final Predicate<String> HAS_ARGUMENTS =
            Pattern.compile("\"(parameters|arguments)\"\\s*:").asPredicate();

    /** A regular expression for the probe's call as a template renders it. */
    private final String renderedProbe;

    CallSyntax(String renderedProbe) {
        this.renderedProbe = renderedProbe;
    }

    /** Splits a turn into text and calls, in time that is linear in its length. It never throws. */
    public Action parse(String text) {
        int reasoning = endOfReasoning(text);
        Action rest = parseAfterReasoning(text.substring(reasoning));
        return new Action(text.substring(0, reasoning) + rest.text(), rest.calls());
    }

    abstract Action parseAfterReasoning(String text);

    private static int endOfReasoning(String text) {
        int tag = text.indexOf(Action.END_OF_REASONING);
        if (tag >= 0) {
            return tag + Action.END_OF_REASONING.length();
        }
        return text.stripLeading().startsWith("<think>") ? text.length() : 0;
    }

    /** Skips a closing tag inside a JSON string. Strings cannot span lines, so an unclosed one ends with its line. */
    private static int closingTag(String text, int from) {
        boolean isInString = false;
        boolean isEscaped = false;
        for (int i = from; i < text.length(); i++) {
            char next = text.charAt(i);
            if (!isInString && text.startsWith(CLOSE, i)) {
                return i;
            }
            isInString = next != '\n' && (next == '"' && !isEscaped) != isInString;
            isEscaped = isInString && next == '\\' && !isEscaped;
        }
        return -1;
    }

    private static ToolCall call(String json) {
        try {
            JsonNode call = Json.parse(json);
            JsonNode arguments = call.path(call.has(ToolCalls.ARGUMENTS) ? ToolCalls.ARGUMENTS : "parameters");
            if (arguments.isTextual()) {
                arguments = Json.parse(arguments.textValue());
            }
            if (!call.path(ToolCalls.NAME).isTextual()) {
                return ToolCall.malformed("the tool call must be a JSON object with a name");
            }
            boolean isAbsent = arguments.isMissingNode() || arguments.isNull();
            return isAbsent || arguments.isObject()
                    ? new ToolCall(call.get(ToolCalls.NAME).textValue(), isAbsent ? "{}" : arguments.toString())
                    : ToolCall.malformed("the tool call's arguments must be a JSON object");
        } catch (JsonProcessingException e) {
            // Jackson's wording differs between Spark versions, and this text is trained on.
            return ToolCall.malformed("the tool call is not valid JSON");
        }
    }

    /** Returns the syntax of a chat template; empty if it omits tools, or writes calls in a way that is not parsed. */
    static Optional<CallSyntax> of(Function<ObjectNode, String> template) {
        Chat question = Chats.of(new Problem("probe", "x", "", Map.of()));
        String schema = Chats.toolSchema("probe_tool", "x", "{\"type\": \"object\", \"properties\": {}}");
        ObjectNode chat = Chats.tree(Chats.withTools(question, List.of(schema)));
        chat.withArray(Chats.MESSAGES)
                .add(Chats.message(new Action("", List.of(new ToolCall("probe_call", "{\"x\": 1}")))))
                .add(Chats.message(Observation.result("probe_call", "probe_result")));
        try {
            String text = template.apply(chat.put("add_generation_prompt", true));
            return Stream.of(values())
                    .filter(syntax -> text.contains("probe_tool") && text.contains("probe_result"))
                    .filter(syntax ->
                            Pattern.compile(syntax.renderedProbe).matcher(text).find())
                    .findFirst();
        } catch (RunException e) {
            return Optional.empty();
        }
    }
}
