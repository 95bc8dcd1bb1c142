package org.waggle.testbeds.tool;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A tool call, written in JSON as {@code {"name": "timer", "parameters": {"minutes": 5}}}. */
record SyntheticCall(String name, Map<String, JsonNode> parameters) {
    /** The tag that encloses tool calls in a completion. */
    static final String TAG = "tool_call";

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String OPEN = "<" + TAG + ">";
    private static final String CLOSE = "</" + TAG + ">";

    /** Parses the tagged calls of a completion; empty if the tags are missing, unclosed or contain anything else. */
    static Optional<List<SyntheticCall>> ofCompletion(String text) {
        StringBuilder tagged = new StringBuilder();
        int open = text.indexOf(OPEN);
        if (open < 0) {
            return Optional.empty();
        }
        while (open >= 0) {
            int close = text.indexOf(CLOSE, open);
            if (close < 0) {
                return Optional.empty();
            }
            tagged.append(text, open + OPEN.length(), close).append('\n');
            open = text.indexOf(OPEN, close);
        }
        return of(tagged.toString());
    }

    /** Parses whitespace-separated JSON calls or arrays of calls; empty for any other input. */
    static Optional<List<SyntheticCall>> of(String json) {
        List<SyntheticCall> calls = new ArrayList<>();
        try (JsonParser parser = JSON.createParser(json)) {
            while (parser.nextToken() != null) {
                JsonNode value = JSON.readTree(parser);
                Iterable<JsonNode> several = value.isArray() ? value : List.of(value);
                for (JsonNode each : several) {
                    Optional<SyntheticCall> call = of(each);
                    if (call.isEmpty()) {
                        return Optional.empty();
                    }
                    calls.add(call.get());
                }
            }
        } catch (IOException e) {
            return Optional.empty();
        }
        return Optional.of(calls);
    }

    /** Parses one call. Accepts {@code arguments}, which many datasets use, in place of {@code parameters}. */
    private static Optional<SyntheticCall> of(JsonNode value) {
        JsonNode given = value.has("parameters") ? value.path("parameters") : value.path("arguments");
        if (!value.path("name").isTextual() || !given.isObject()) {
            return Optional.empty();
        }
        Map<String, JsonNode> parameters = new TreeMap<>();
        given.properties().forEach(field -> parameters.put(field.getKey(), field.getValue()));
        return Optional.of(new SyntheticCall(value.path("name").textValue(), parameters));
    }

    String json() {
        ObjectNode call = JSON.createObjectNode().put("name", name);
        call.putObject("parameters").setAll(parameters);
        return call.toString();
    }
}
