package org.waggle.executor.text.toolcall;

import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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
        String id = Objects.requireNonNullElse(name.group(2), "");
        return JsonCalls.named(name.group(1), text.substring(name.end(), end), id, end);
    }
}
