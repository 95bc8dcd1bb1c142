package org.waggle.executor.text.toolcall;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.waggle.common.data.ToolCall;

/** Reads calls that are JSON objects with a name and arguments. */
final class JsonCalls {
    /**
     * Maximum JSON nesting depth of a call. It is far below Jackson's limit, so that the arguments can still be
     * serialized inside a message.
     */
    static final int MAX_DEPTH = 200;

    /** The error shown to the policy for invalid JSON. Jackson's own message would differ between Spark versions. */
    static final String INVALID = "the tool call is not valid JSON";

    private static final ObjectMapper MAPPER = new ObjectMapper(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(MAX_DEPTH)
                            .build())
                    .build())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private JsonCalls() {}

    /** Parses JSON; empty if the text is invalid. Blank text gives a missing node. */
    static Optional<JsonNode> parse(String json) {
        try {
            return Optional.of(MAPPER.readTree(json));
        } catch (JsonProcessingException e) {
            return Optional.empty();
        }
    }

    /** Returns arguments as JSON. A number too large for a double stays a number, where Jackson writes "Infinity". */
    static String written(JsonNode arguments) {
        StringWriter text = new StringWriter();
        try (JsonGenerator generator = new JsonGeneratorDelegate(MAPPER.createGenerator(text)) {
            @Override
            public void writeNumber(double value) throws IOException {
                if (Double.isInfinite(value)) {
                    super.writeNumber(value > 0 ? "1e999" : "-1e999");
                } else {
                    super.writeNumber(value);
                }
            }
        }) {
            MAPPER.writeTree(generator, arguments);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    /** Parses JSON as a single tool call, and returns it as a block that ends at index {@code end}. */
    static CallBlock one(String json, int end) {
        return parse(json)
                .map(value -> new CallBlock(List.of(call(value)), end))
                .orElseGet(() -> CallBlock.malformed(INVALID, end));
    }

    /** Parses JSON as a tool call or a list of tool calls. One malformed call makes the whole list malformed. */
    static CallBlock oneOrMore(String json, int end) {
        Optional<JsonNode> list = parse(json).filter(JsonNode::isArray);
        if (list.isEmpty()) {
            return one(json, end);
        }
        List<WrittenCall> calls = new ArrayList<>();
        for (JsonNode value : list.get()) {
            WrittenCall written = call(value);
            if (!written.call().error().isEmpty()) {
                return new CallBlock(List.of(written), end);
            }
            calls.add(written);
        }
        return new CallBlock(calls, end);
    }

    /** Parses JSON as the arguments of a call whose name and id were written before them. */
    static CallBlock named(String name, String json, String id, int end) {
        ToolCall call = parse(json)
                .filter(arguments -> !arguments.isMissingNode())
                .map(arguments -> call(TextNode.valueOf(name), arguments))
                .orElse(ToolCall.malformed(INVALID));
        return new CallBlock(List.of(new WrittenCall(call, id)), end);
    }

    private static WrittenCall call(JsonNode call) {
        JsonNode given = call.path(call.has("arguments") ? "arguments" : "parameters");
        Optional<JsonNode> arguments = given.isTextual() ? parse(given.textValue()) : Optional.of(given);
        return new WrittenCall(
                arguments.map(value -> call(call.path("name"), value)).orElse(ToolCall.malformed(INVALID)),
                call.path("id").asText(""));
    }

    /** Returns the call with this name and these arguments, which may be missing or null. */
    private static ToolCall call(JsonNode name, JsonNode arguments) {
        if (!name.isTextual()) {
            return ToolCall.malformed("the tool call must be a JSON object with a name");
        }
        boolean isAbsent = arguments.isMissingNode() || arguments.isNull();
        return isAbsent || arguments.isObject()
                ? new ToolCall(name.textValue(), isAbsent ? "{}" : written(arguments))
                : ToolCall.malformed("the tool call's arguments must be a JSON object");
    }

    /**
     * Returns the index after the JSON object or list that begins at {@code from}, skipping leading whitespace. Returns
     * the text's length if the brackets never close, and {@code from} if there is no bracket.
     */
    static int endOfValue(String text, int from) {
        int depth = 0;
        boolean isInString = false;
        boolean isEscaped = false;
        for (int i = from; i < text.length(); i++) {
            char next = text.charAt(i);
            if (depth == 0 && next != '{' && next != '[' && !Character.isWhitespace(next)) {
                return from;
            }
            if (!isInString && (next == '{' || next == '[')) {
                depth++;
            } else if (!isInString && (next == '}' || next == ']') && --depth == 0) {
                return i + 1;
            }
            isInString = (next == '"' && !isEscaped) != isInString;
            isEscaped = isInString && next == '\\' && !isEscaped;
        }
        return text.length();
    }
}
