package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Set;
import org.waggle.common.storage.CellJson;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.schema.BadRow;

/** Reads tool calls that are written as JSON with a name and arguments, in place of a message's text. */
final class CallMessages {
    private static final String CALLS = "tool_calls";
    private static final Set<String> CALL_ROLES = Set.of("tool_call", "function_call");
    private static final Set<String> RESULT_ROLES = Set.of("tool_response", "function_response", "observation");

    private CallMessages() {}

    /** Returns the calls in a call, a list of calls or the JSON text of either; none for any other value. */
    static List<JsonNode> calls(JsonNode value) {
        JsonNode parsed = CellJson.parsed(value);
        List<JsonNode> calls = parsed.isArray() ? Json.elements(parsed).toList() : List.of(parsed);
        return calls.stream().allMatch(call -> call.has("name")) ? calls : List.of();
    }

    /** Appends calls to a message's {@code tool_calls}, and returns the message. */
    static ObjectNode withCalls(ObjectNode message, List<JsonNode> calls) {
        ArrayNode all = message.path(CALLS) instanceof ArrayNode earlier ? earlier : message.putArray(CALLS);
        calls.forEach(call -> all.addObject().put("type", "function").set("function", call));
        return message;
    }

    /**
     * Converts the messages of ms-swift and LLaMA-Factory whose role marks them as calls. They join the assistant's
     * turn before them if it has the same weight, and their results get the role {@code tool}.
     */
    static ArrayNode joined(ArrayNode messages, String column) throws BadRow {
        ArrayNode joined = messages.arrayNode();
        boolean followsCall = false;
        for (JsonNode each : messages) {
            ObjectNode message = (ObjectNode) each;
            String role = message.path(RowMessages.ROLE).asText();
            List<JsonNode> calls = CALL_ROLES.contains(role) ? calls(message.path(RowMessages.CONTENT)) : List.of();
            if (!calls.isEmpty()) {
                message.put(RowMessages.ROLE, RowMessages.ASSISTANT).put(RowMessages.CONTENT, "");
                OpenAiChat.convert(message, column);
                if (!isSameTurn(joined.path(joined.size() - 1), message)) {
                    joined.add(message);
                }
                withCalls((ObjectNode) joined.get(joined.size() - 1), calls);
                followsCall = true;
            } else {
                followsCall &= RESULT_ROLES.contains(role);
                joined.add(followsCall ? message.put(RowMessages.ROLE, "tool") : message);
            }
        }
        return joined;
    }

    private static boolean isSameTurn(JsonNode previous, JsonNode call) {
        return RowMessages.is(previous, RowMessages.ASSISTANT)
                && previous.path(RowMessages.WEIGHT).asDouble(1)
                        == call.path(RowMessages.WEIGHT).asDouble(1);
    }
}
