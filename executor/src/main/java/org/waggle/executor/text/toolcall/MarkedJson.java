package org.waggle.executor.text.toolcall;

import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A JSON list of calls after {@code <|tool_call|>}, as Granite 3 and Phi-4-mini write calls. Only Phi closes the list
 * with a tag. Granite 3.1 also writes the marker as {@code <tool_call>}, and Phi-4-mini as {@code functools}.
 */
public record MarkedJson() implements CallSyntax {
    private static final Pattern OPEN = Pattern.compile("<\\|tool_call\\|>|<tool_call>|functools(?=\\[\\s*+\\{)");
    private static final Pattern CLOSE = Pattern.compile("\\s*+(?:<\\|/tool_call\\|>|</tool_call>)");

    @Override
    public Pattern opening() {
        return OPEN;
    }

    @Override
    public CallBlock read(String text, MatchResult opening) {
        int end = JsonCalls.endOfValue(text, opening.end());
        Matcher close = CLOSE.matcher(text).region(end, text.length());
        return JsonCalls.oneOrMore(text.substring(opening.end(), end), close.lookingAt() ? close.end() : end);
    }
}
