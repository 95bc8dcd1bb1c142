package org.waggle.executor.text.toolcall;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@code <tool_call>NAME<arg_key>KEY</arg_key><arg_value>VALUE</arg_value></tool_call>}, as GLM writes calls from 4.5
 * on. Values are raw text. Nothing is escaped, so {@code </arg_value>} ends a value only before another key or the end
 * of the call.
 */
record GlmCalls() implements CallSyntax {
    private static final String FORM = "the tool call must be NAME<arg_key>KEY</arg_key><arg_value>VALUE</arg_value>";
    private static final String CLOSE = "</tool_call>";
    private static final Pattern OPEN = Pattern.compile("<tool_call>");
    private static final Pattern NAME = Pattern.compile("\\s*+([^\\s<>{}()\\[\\]]++)");
    private static final Pattern PART =
            Pattern.compile("\\s*+(?:<arg_key>([^<]++)</arg_key>\\s*+<arg_value>|</tool_call>)");
    private static final Pattern END_OF_VALUE = Pattern.compile("</arg_value>(?=\\s*+<(?:arg_key>|/tool_call>))");

    @Override
    public Pattern opening() {
        return OPEN;
    }

    @Override
    public boolean quotesStrings() {
        return false;
    }

    @Override
    public CallBlock read(String text, MatchResult opening) {
        Matcher name = NAME.matcher(text).region(opening.end(), text.length());
        if (!name.lookingAt()) {
            return malformed(text, opening.end());
        }
        ObjectNode arguments = JsonNodeFactory.instance.objectNode();
        Matcher part = PART.matcher(text);
        Matcher value = END_OF_VALUE.matcher(text);
        int done = name.end();
        while (part.region(done, text.length()).lookingAt()) {
            if (part.group(1) == null) {
                return CallBlock.of(name.group(1), arguments.toString(), part.end());
            }
            if (!value.find(part.end())) {
                return CallBlock.malformed(FORM, text.length());
            }
            arguments.put(part.group(1), text.substring(part.end(), value.start()));
            done = value.end();
        }
        return malformed(text, done);
    }

    private static CallBlock malformed(String text, int from) {
        int close = text.indexOf(CLOSE, from);
        return CallBlock.malformed(FORM, close < 0 ? text.length() : close + CLOSE.length());
    }
}
