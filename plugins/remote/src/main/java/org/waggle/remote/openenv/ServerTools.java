package org.waggle.remote.openenv;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Outcome;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.spi.ToolEpisode;
import org.waggle.common.storage.Json;
import org.waggle.remote.ToolContent;

/** The tools of an MCP environment. Each call is a step, with a reward of its own, and may end the episode. */
final class ServerTools extends ToolEpisode {
    private static final Set<String> SERVER_FAILURES = Set.of("timeout", "transport_error");

    private final OpenEnvMessages messages;
    private final OpenEnvSession session;
    private final Map<String, Double> turnRewards = new TreeMap<>();
    private boolean done;

    ServerTools(Chat opening, OpenEnvMessages messages, OpenEnvSession session) {
        super(opening);
        this.messages = messages;
        this.session = session;
    }

    /** Returns the schemas of the tools that steps can call; empty for any other environment. Changes no state. */
    static List<String> schemas(OpenEnvSession session) {
        ObjectNode request = object().put("jsonrpc", "2.0").put("id", 1).put("method", "tools/list");
        List<String> schemas = Json.elements(session.request("mcp", request).at("/data/result/tools"))
                .map(ServerTools::schema)
                .toList();
        return schemas.isEmpty() || takesCalls(session) ? schemas : List.of();
    }

    private static String schema(JsonNode tool) {
        JsonNode parameters = tool.has("inputSchema") ? tool.get("inputSchema") : tool.path("input_schema");
        return Chats.toolSchema(
                tool.path("name").asText(), tool.path("description").asText(""), parameters.toString());
    }

    /**
     * Returns whether the server accepts tool calls as step actions; some servers list tools but accept only their own
     * action type. Sends an incomplete call, and checks that the only error is the missing {@code tool_name}.
     */
    private static boolean takesCalls(OpenEnvSession session) {
        ValidationErrors rejection = ValidationErrors.of(session.request("step", object().put("type", "call_tool")));
        return !rejection.errors().isEmpty() && rejection.concernsOnly("tool_name");
    }

    @Override
    public Outcome step(Action action) {
        turnRewards.clear();
        Outcome outcome = super.step(action);
        return new Outcome(outcome.observations(), turnRewards, done || outcome.terminated(), false);
    }

    @Override
    protected Observation call(ToolCall call) throws JsonProcessingException {
        if (done) {
            return error(call, "the episode has ended");
        }
        ObjectNode action = object().put("type", "call_tool").put("tool_name", call.name());
        action.set("arguments", Json.parse(call.arguments()));
        JsonNode result = messages.result("step", session.request("step", action));
        messages.rewards(result).forEach((name, reward) -> turnRewards.merge(name, reward, Double::sum));
        done = result.path("done").asBoolean();
        return observed(call, (ObjectNode) result.path("observation"));
    }

    private Observation observed(ToolCall call, ObjectNode observation) {
        JsonNode error = observation.path("error");
        if (SERVER_FAILURES.contains(error.path("error_type").asText())) {
            throw messages.failure(
                    "tool %s failed: ".formatted(call.name()),
                    error.path("message").asText());
        }
        if (error.isObject()) {
            return toolError(call, error.path("message").asText());
        }
        JsonNode result = observation.has("result") ? observation.get("result") : observation.without("metadata");
        return result.path("is_error").asBoolean()
                ? toolError(call, text(result))
                : Observation.result(call.name(), messages.settings().service().redactResult(text(result)));
    }

    private Observation toolError(ToolCall call, String message) {
        String redacted = messages.settings().service().redact(message);
        messages.settings().serverFailures().reason(redacted).ifPresent(reason -> {
            throw messages.failure("tool %s failed: ".formatted(call.name()), reason);
        });
        return error(call, redacted);
    }

    private static String text(JsonNode result) {
        if (result.path("content").isArray()) {
            return new ToolContent(result.path("content"), result.path("structured_content")).text();
        }
        return result.isTextual() ? result.asText() : result.toString();
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }
}
