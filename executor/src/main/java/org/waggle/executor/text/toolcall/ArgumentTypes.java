package org.waggle.executor.text.toolcall;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.storage.Json;
import org.waggle.executor.text.jinja.PythonText;

/**
 * Converts the string arguments of a call to the types of its tool's JSON Schema, as transformers' response parser
 * does. The types of a union are tried in order. A string that fits none stays a string, and other values never change.
 *
 * @param tools the episode's tool schemas
 */
public record ArgumentTypes(JsonNode tools) {
    /**
     * Strings of this length or more are not converted to numbers, since Jackson rejects numbers of over 1,000
     * characters.
     */
    private static final int MAX_DIGITS = 1000;

    private static final String DIGITS = "\\d++(?:_\\d++)*+";
    private static final Pattern INTEGER = Pattern.compile("[+-]?" + DIGITS);
    private static final Pattern FLOAT =
            Pattern.compile("[+-]?(?:D(?:\\.(?:D)?)?|\\.D)(?:[eE][+-]?D)?".replace("D", DIGITS));

    /** Converts a call from a syntax that quotes strings. A string stays a string if its parameter allows that type. */
    public ToolCall ofQuoted(ToolCall call) {
        return converted(call, true);
    }

    /**
     * Converts the arguments of a tool call that were all written as raw text. If a parameter allows several types, the
     * non-string types are preferred.
     */
    ToolCall ofUnquoted(ToolCall call) {
        return converted(call, false);
    }

    /**
     * Returns a value with the type that it had before a table widened it to fit other calls: a number that became a
     * string, or an integer that became a fraction.
     */
    public static JsonNode narrowed(JsonNode value, ValueSchema schema) {
        List<String> types = schema.types();
        if (value.isTextual() && !types.contains("string")) {
            return converted(value, types);
        }
        return value.isFloatingPointNumber() && types.contains("integer") && !types.contains("number")
                ? as("integer", value.asText()).orElse(value)
                : value;
    }

    /** Returns the schemas of a tool's parameters by name; a missing node for an unknown tool. */
    public JsonNode parameters(String tool) {
        return schema(tool).node().path("properties");
    }

    /** Returns the schema of a tool's arguments, which says nothing for an unknown tool. */
    public ValueSchema schema(String tool) {
        JsonNode root = Json.elements(tools)
                .map(Chats::function)
                .filter(function -> function.path("name").asText().equals(tool))
                .findFirst()
                .orElse(tools.path(""))
                .path("parameters");
        return new ValueSchema(root, root);
    }

    private ToolCall converted(ToolCall call, boolean isQuoted) {
        ValueSchema schema = schema(call.name());
        if (parameters(call.name()).isEmpty()
                || !(JsonCalls.parse(call.arguments()).orElse(null) instanceof ObjectNode arguments)) {
            return call;
        }
        arguments.properties().forEach(argument -> {
            List<String> types = schema.property(argument.getKey()).types();
            if (!(isQuoted && types.contains("string"))) {
                argument.setValue(converted(argument.getValue(), types));
            }
        });
        return new ToolCall(call.name(), JsonCalls.written(arguments), call.error());
    }

    private static JsonNode converted(JsonNode value, List<String> types) {
        if (value instanceof ArrayNode list && !types.contains("array")) {
            ArrayNode items = list.arrayNode();
            list.forEach(item -> items.add(item.isTextual() ? converted(item, types) : item));
            return items;
        }
        return types.stream()
                .filter(type -> value.isTextual())
                .flatMap(type -> as(type, PythonText.strip(value.textValue())).stream())
                .findFirst()
                .orElse(value);
    }

    private static Optional<JsonNode> as(String type, String text) {
        return switch (type) {
            case "integer" -> integer(text).or(() -> number(text).flatMap(ArgumentTypes::exactInteger));
            case "number" ->
                number(text)
                        .map(value -> exactInteger(value)
                                .filter(any -> !text.contains("."))
                                .orElse(DoubleNode.valueOf(value)));
            case "boolean" ->
                Optional.of(List.of("false", "0", "true", "1").indexOf(text.toLowerCase(Locale.ROOT)))
                        .filter(index -> index >= 0)
                        .map(index -> BooleanNode.valueOf(index >= 2));
            case "null" -> List.of("null", "None").contains(text) ? Optional.of(NullNode.instance) : Optional.empty();
            case "array" -> JsonCalls.parse(text).filter(JsonNode::isArray);
            case "object" -> JsonCalls.parse(text).filter(JsonNode::isObject);
            default -> Optional.empty();
        };
    }

    private static Optional<JsonNode> integer(String text) {
        return numeral(text, INTEGER).map(digits -> BigIntegerNode.valueOf(new BigInteger(digits)));
    }

    private static Optional<Double> number(String text) {
        return numeral(text, FLOAT).map(Double::valueOf).filter(Double::isFinite);
    }

    private static Optional<JsonNode> exactInteger(double value) {
        return value == Math.rint(value)
                ? Optional.of(BigIntegerNode.valueOf(new BigDecimal(value).toBigInteger()))
                : Optional.empty();
    }

    /**
     * Returns a Python number literal with ASCII digits and no underscores; empty if it is too long or does not match
     * {@code form}. Python accepts the digits of any script.
     */
    private static Optional<String> numeral(String text, Pattern form) {
        return Optional.of(text)
                .filter(any -> text.length() < MAX_DIGITS)
                .map(any -> text.codePoints()
                        .map(next -> Character.isDigit(next) ? '0' + Character.digit(next, 10) : next)
                        .mapToObj(Character::toString)
                        .collect(Collectors.joining()))
                .filter(form.asMatchPredicate())
                .map(ascii -> ascii.replace("_", ""));
    }
}
