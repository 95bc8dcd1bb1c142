package org.waggle.executor.text.toolcall;

import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * JSON in {@code <tool_call>} tags, as Hermes, Qwen2.5, Qwen3, SmolLM3 and Granite 4 write calls.
 *
 * @param allowsLists whether the tags may also hold a list of calls, as SmolLM2 writes them
 */
public record TaggedJson(boolean allowsLists) implements CallSyntax {
    /** One call in each pair of tags. */
    public static final TaggedJson ONE_CALL = new TaggedJson(false);

    private static final Pattern OPEN = Pattern.compile("<tool_call>");
    private static final String CLOSE = "</tool_call>";

    @Override
    public Pattern opening() {
        return OPEN;
    }

    @Override
    public CallBlock read(String text, MatchResult opening) {
        int close = closingTag(text, opening.end());
        if (close < 0) {
            return CallBlock.malformed("the tool call has no " + CLOSE, text.length());
        }
        String json = text.substring(opening.end(), close);
        int end = close + CLOSE.length();
        return allowsLists ? JsonCalls.oneOrMore(json, end) : JsonCalls.one(json, end);
    }

    /**
     * Returns the index of the next closing tag outside JSON strings, or -1. An unclosed string ends with its line,
     * since strings cannot span lines.
     */
    private static int closingTag(String text, int from) {
        boolean isInString = false;
        boolean isEscaped = false;
        for (int i = from; i < text.length(); i++) {
            char next = text.charAt(i);
            if (!isInString && text.startsWith(CLOSE, i)) {
                return i;
            }
            isInString = next != '\n' && (next == '"' && !isEscaped) != isInString;
            isEscaped = isInString && next == '\\' && !isEscaped;
        }
        return -1;
    }
}
