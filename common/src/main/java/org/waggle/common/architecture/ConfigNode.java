package org.waggle.common.architecture;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;

/**
 * An object of a {@code config.json}, read strictly. Null counts as missing. A value of the wrong type, or a missing
 * one without a default, throws a {@link RunException} that names the file and the key.
 *
 * @param node the object, or a missing node
 * @param where the file's path, for messages
 */
public record ConfigNode(JsonNode node, String where) {
    private static final int LARGEST_SIZE = 1 << 24;

    /** Whether the key has a value. */
    public boolean has(String key) {
        return node.hasNonNull(key);
    }

    /** Returns a nested object, which is empty if the key is missing. */
    public ConfigNode child(String key) {
        return new ConfigNode(has(key) ? value(key, JsonNode::isObject, "an object") : node.path(key), where);
    }

    /** Returns a required integer. */
    public int integer(String key) {
        return value(key, JsonNode::isInt, "an integer").intValue();
    }

    /** Returns an optional integer. */
    public int integer(String key, int otherwise) {
        return has(key) ? integer(key) : otherwise;
    }

    /** Returns a required width or count, in [1, 2^24]. */
    public int size(String key) {
        int size = integer(key);
        if (size < 1 || size > LARGEST_SIZE) {
            throw invalid(key, "in [1, %d]".formatted(LARGEST_SIZE));
        }
        return size;
    }

    /** Returns an optional width or count, in [1, 2^24]. */
    public int size(String key, int otherwise) {
        return has(key) ? size(key) : otherwise;
    }

    /** Returns a required number. */
    public double number(String key) {
        return value(key, JsonNode::isNumber, "a number").doubleValue();
    }

    /** Returns an optional number. */
    public double number(String key, double otherwise) {
        return has(key) ? number(key) : otherwise;
    }

    /** Returns an optional boolean. */
    public boolean flag(String key, boolean otherwise) {
        return has(key) ? value(key, JsonNode::isBoolean, "true or false").booleanValue() : otherwise;
    }

    /** Returns an optional string. */
    public String text(String key, String otherwise) {
        return has(key) ? value(key, JsonNode::isTextual, "a string").textValue() : otherwise;
    }

    /** Returns an optional string, which must be the default or one of the alternatives. */
    public String oneOf(String key, String otherwise, String... alternatives) {
        List<String> supported = Stream.concat(Stream.of(otherwise), Stream.of(alternatives))
                .distinct()
                .toList();
        String text = text(key, otherwise);
        if (!supported.contains(text)) {
            throw unsupported(key, text, String.join(", ", supported));
        }
        return text;
    }

    /** Refuses a key that is set to anything but the given string, boolean or integer. */
    public void require(String key, Object supported) {
        JsonNode value = node.path(key);
        String text = value.isValueNode() ? value.asText() : value.toString();
        if (has(key) && !text.equals(supported.toString())) {
            throw unsupported(key, text, supported.toString());
        }
    }

    /** Refuses keys that are set to anything but null or false. */
    public void requireUnset(String... keys) {
        for (String key : keys) {
            JsonNode value = node.path(key);
            if (has(key) && !value.asText().equals("false")) {
                throw unsupported(
                        key,
                        value.isValueNode() ? value.asText() : value.toString(),
                        value.isBoolean() ? "false" : "null");
            }
        }
    }

    /** Returns a list of strings, which is empty if the key is missing. */
    public List<String> texts(String key) {
        return list(key, JsonNode::isTextual, "strings")
                .map(JsonNode::textValue)
                .toList();
    }

    /** Returns a list of integers, which is empty if the key is missing. */
    public List<Integer> integers(String key) {
        return list(key, JsonNode::isInt, "integers").map(JsonNode::intValue).toList();
    }

    /** Returns a list of numbers, which is empty if the key is missing. */
    public List<Double> numbers(String key) {
        return list(key, JsonNode::isNumber, "numbers")
                .map(JsonNode::doubleValue)
                .toList();
    }

    /** Returns the error for a valid setting that the architecture does not implement. */
    public RunException unsupported(String key, String value, String supported) {
        return RunException.input("Cannot read %s: unsupported %s: %s (supported: %s)", where, key, value, supported);
    }

    /**
     * Returns the error for a key with an invalid value. In the message, {@code wanted} follows the words "must be".
     */
    public RunException invalid(String key, String wanted) {
        return RunException.input(
                "Cannot read %s: %s is %s (must be %s)", where, key, has(key) ? node.path(key) : "missing", wanted);
    }

    private JsonNode value(String key, Predicate<JsonNode> isValid, String wanted) {
        if (!isValid.test(node.path(key))) {
            throw invalid(key, wanted);
        }
        return node.path(key);
    }

    private Stream<JsonNode> list(String key, Predicate<JsonNode> isValid, String wanted) {
        Predicate<JsonNode> isList =
                list -> list.isArray() && Json.elements(list).allMatch(isValid);
        return has(key) ? Json.elements(value(key, isList, "a list of " + wanted)) : Stream.empty();
    }
}
