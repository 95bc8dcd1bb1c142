package org.waggle.driver.cli.inference;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.common.data.Action;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.storage.Json;
import org.waggle.executor.text.toolcall.ArgumentTypes;
import org.waggle.executor.text.toolcall.TurnParser;

/**
 * Parses the episode actions that a user types. A mistyped tool call becomes a malformed call, as it would if the
 * policy had generated it.
 *
 * @param tools the schemas of the episode's tools; without any, every action is text
 */
record TypedActions(JsonNode tools) {
    static final String FORMS = "NAME(key=value, ...), NAME {JSON}, or NAME TEXT if it has one parameter";

    private static final Pattern CALL = Pattern.compile("([\\w.-]+)(|[\\s({].*)", Pattern.DOTALL);
    private static final Pattern KEYWORD =
            Pattern.compile("\\G\\s*([\\w-]+)\\s*=\\s*(\"(?:[^\"\\\\]++|\\\\.)*+\"|'[^']*+'|[^,]*+)\\s*(?:,|\\z)");

    /** Parses typed text into an action. Never throws. */
    Action parse(String text) {
        if (tools.isEmpty()) {
            return new Action(text);
        }
        Matcher call = CALL.matcher(text);
        if (!call.matches() || !isCall(call.group(1), call.group(2))) {
            return TurnParser.inAnySyntax(tools, "", text);
        }
        String name = call.group(1);
        ArgumentTypes types = new ArgumentTypes(tools);
        return arguments(types.parameters(name), call.group(2))
                .map(arguments -> new Action("", List.of(types.ofQuoted(new ToolCall(name, arguments.toString())))))
                .orElseGet(() -> new Action(text, List.of(ToolCall.malformed("the tool call must be " + FORMS))));
    }

    /**
     * Returns whether the input is a tool call: a known tool's name, or any name followed by arguments. Unknown tools
     * are allowed so that the user can see the environment's error.
     */
    private boolean isCall(String name, String rest) {
        return Json.elements(tools)
                        .anyMatch(tool ->
                                Chats.function(tool).path("name").asText().equals(name))
                || (rest.startsWith("(") && rest.strip().endsWith(")"))
                || rest.strip().startsWith("{\"");
    }

    private static Optional<JsonNode> arguments(JsonNode parameters, String typed) {
        String text = typed.strip();
        if (text.startsWith("{")) {
            return json(text);
        }
        ObjectNode arguments = JsonNodeFactory.instance.objectNode();
        boolean isInParentheses = typed.startsWith("(") && text.endsWith(")");
        String inner = isInParentheses ? text.substring(1, text.length() - 1).strip() : text;
        Matcher keyword = KEYWORD.matcher(inner);
        int end = 0;
        while (isInParentheses && keyword.find()) {
            arguments.set(
                    keyword.group(1),
                    value(parameters.path(keyword.group(1)), keyword.group(2).strip()));
            end = keyword.end();
        }
        if (end == inner.length()) {
            return Optional.of(arguments);
        }
        if (end > 0 || parameters.size() != 1 || !parameters.isObject()) {
            return Optional.empty();
        }
        String only = parameters.fieldNames().next();
        return Optional.of(arguments.set(only, value(parameters.get(only), inner)));
    }

    /** Parses an argument as JSON if possible, and otherwise as text. A string parameter needs no quotes. */
    private static JsonNode value(JsonNode schema, String text) {
        if (text.matches("'[^']*'")) {
            return TextNode.valueOf(text.substring(1, text.length() - 1));
        }
        return json(text)
                .filter(value ->
                        value.isTextual() || !schema.path("type").asText().equals("string"))
                .orElse(TextNode.valueOf(text));
    }

    private static Optional<JsonNode> json(String text) {
        return Json.tryParse(text).filter(value -> !value.isMissingNode());
    }
}
