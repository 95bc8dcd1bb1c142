package org.waggle.executor.text.toolcall;

import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.common.data.ToolCall;

/**
 * Mistral's calls. Up to version 7 of its tokenizer, {@code [TOOL_CALLS]} precedes a JSON list. From version 11 it
 * precedes each call, as {@code NAME[CALL_ID]ID[ARGS]JSON}; version 13 drops the id.
 */
record MistralCalls() implements CallSyntax {
    private static final Pattern OPEN = Pattern.compile("\\[TOOL_CALLS]");
    private static final Pattern NAME =
            Pattern.compile("\\s*+([^\\s\\[{]++)\\s*+(?:\\[CALL_ID]\\s*+([^\\s\\[{]*+)\\s*+)?(?:\\[ARGS])?");

    @Override
    public Pattern opening() {
        return OPEN;
    }

    @Override
    public CallBlock read(String text, MatchResult opening) {
        Matcher name = NAME.matcher(text).region(opening.end(), text.length());
        if (!name.lookingAt()) {
            int end = JsonCalls.endOfValue(text, opening.end());
            return JsonCalls.oneOrMore(text.substring(opening.end(), end), end);
        }
        int end = JsonCalls.endOfValue(text, name.end());
        ToolCall call = JsonCalls.parse(text.substring(name.end(), end))
                .filter(arguments -> !arguments.isMissingNode())
                .map(arguments -> JsonCalls.call(TextNode.valueOf(name.group(1)), arguments))
                .orElse(ToolCall.malformed(JsonCalls.INVALID));
        return new CallBlock(List.of(new WrittenCall(call, Objects.requireNonNullElse(name.group(2), ""))), end);
    }
}
