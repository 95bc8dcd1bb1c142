package org.waggle.testbeds.tool;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A parameter of a tool.
 *
 * @param kind the JSON type of its values
 * @param words its possible values, as worded in a request
 */
record Parameter(String name, Kind kind, List<String> words) {
    /** The JSON type of a value. */
    enum Kind {
        NUMBER,
        TEXT,
        /** A boolean: false for the parameter's first word, true for its second. */
        SWITCH
    }

    static Parameter number(String name, int from, int to) {
        List<String> words =
                IntStream.rangeClosed(from, to).mapToObj(Integer::toString).toList();
        return new Parameter(name, Kind.NUMBER, words);
    }

    static Parameter text(String name, String... words) {
        return new Parameter(name, Kind.TEXT, List.of(words));
    }

    static Parameter onOrOff(String name) {
        return new Parameter(name, Kind.SWITCH, List.of("off", "on"));
    }

    JsonNode value(String word) {
        return switch (kind) {
            case NUMBER -> IntNode.valueOf(Integer.parseInt(word));
            case TEXT -> TextNode.valueOf(word);
            case SWITCH -> BooleanNode.valueOf(words.indexOf(word) == 1);
        };
    }

    /** Formats the name and allowed values for a prompt. */
    String shown() {
        String values = switch (kind) {
            case NUMBER -> words.get(0) + " to " + words.get(words.size() - 1);
            case TEXT -> String.join(" | ", words);
            case SWITCH -> "false | true";
        };
        return name + ": " + values;
    }
}
