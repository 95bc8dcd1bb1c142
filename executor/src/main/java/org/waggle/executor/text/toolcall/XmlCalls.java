package org.waggle.executor.text.toolcall;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@code <tool_call><function=NAME><parameter=KEY>VALUE</parameter></function></tool_call>}, as Qwen3.5 and Qwen3-Coder
 * write calls. Values are raw text, and lose only the newline that the template puts on each side. Nothing is escaped,
 * so {@code </parameter>} ends a value only before another parameter or the end of the call.
 */
record XmlCalls() implements CallSyntax {
    private static final String FORM =
            "the tool call must be <function=NAME><parameter=KEY>VALUE</parameter></function>";
    private static final String CLOSE = "</tool_call>";
    private static final Pattern OPEN = Pattern.compile("<tool_call>");
    private static final Pattern FUNCTION = Pattern.compile("\\s*+<function=([^\\n<>]++)>");
    private static final Pattern PART =
            Pattern.compile("<parameter=([^\\n<>]++)>|</function>(?:\\s*+</tool_call>)?|</tool_call>");
    private static final Pattern END_OF_VALUE = Pattern.compile(
            "(</parameter>)(?=\\s*+<(?:parameter=|/function>|/tool_call>))|</function>\\s*+</tool_call>");
    private static final Pattern OUTER_NEWLINES = Pattern.compile("\\A\\n|\\n\\z");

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
        Matcher function = FUNCTION.matcher(text).region(opening.end(), text.length());
        if (!function.lookingAt()) {
            int close = text.indexOf(CLOSE, opening.end());
            return CallBlock.malformed(FORM, close < 0 ? text.length() : close + CLOSE.length());
        }
        ObjectNode arguments = JsonNodeFactory.instance.objectNode();
        Matcher part = PART.matcher(text);
        Matcher value = END_OF_VALUE.matcher(text);
        for (int done = function.end(); part.find(done); done = value.end()) {
            if (part.group(1) == null) {
                return CallBlock.of(function.group(1), arguments.toString(), part.end());
            }
            if (!value.find(part.end())) {
                break;
            }
            if (value.group(1) == null) {
                return CallBlock.malformed(FORM, value.end());
            }
            arguments.put(
                    part.group(1),
                    OUTER_NEWLINES
                            .matcher(text.substring(part.end(), value.start()))
                            .replaceAll(""));
        }
        return CallBlock.malformed(FORM, text.length());
    }
}
