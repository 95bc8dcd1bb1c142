package org.waggle.executor.toolcall;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.waggle.common.data.ToolCall;

/** Python calls with keyword arguments in {@code <function_calls>} tags, one a line, as OLMo's chat templates have. */
record PythonicCalls() implements CallSyntax {
    private static final Pattern OPEN = Pattern.compile("<function_calls>");
    private static final String CLOSE = "</function_calls>";

    @Override
    public Pattern opening() {
        return OPEN;
    }

    @Override
    public CallBlock read(String text, MatchResult opening) {
        LiteralReader literals = new LiteralReader(text, opening.end());
        List<WrittenCall> calls = new ArrayList<>();
        try {
            while (!literals.skip(CLOSE)) {
                calls.add(new WrittenCall(
                        new ToolCall(literals.name(), literals.keywords().toString()), ""));
                literals.skip(",");
            }
            return new CallBlock(calls, literals.position());
        } catch (LiteralReader.Invalid e) {
            return CallBlock.malformed("the tool call must be NAME(key=value, ...)", literals.after(CLOSE));
        }
    }
}
