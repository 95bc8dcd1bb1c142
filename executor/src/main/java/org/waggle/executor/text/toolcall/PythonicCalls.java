package org.waggle.executor.text.toolcall;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.waggle.common.data.ToolCall;

/**
 * Python calls with keyword arguments between two tags.
 *
 * @param isList whether brackets enclose the calls
 */
public record PythonicCalls(String open, String close, boolean isList) implements CallSyntax {
    /** One call a line, as OLMo's chat templates have. */
    static final PythonicCalls LINES = new PythonicCalls("<function_calls>", "</function_calls>", false);

    /** A list of calls, as LFM2 writes them. */
    public static final PythonicCalls LIST = new PythonicCalls("<|tool_call_start|>", "<|tool_call_end|>", true);

    @Override
    public Pattern opening() {
        return Pattern.compile(Pattern.quote(open));
    }

    @Override
    public CallBlock read(String text, MatchResult opening) {
        LiteralReader literals = new LiteralReader(text, opening.end());
        try {
            List<WrittenCall> calls = isList ? list(literals) : callsBefore(close, literals);
            return new CallBlock(calls, literals.position());
        } catch (LiteralReader.Invalid e) {
            String form = isList ? "[NAME(key=value, ...)]" : "NAME(key=value, ...)";
            return CallBlock.malformed("the tool call must be " + form, literals.after(close));
        }
    }

    private List<WrittenCall> list(LiteralReader literals) throws LiteralReader.Invalid {
        literals.expect("[");
        List<WrittenCall> calls = callsBefore("]", literals);
        literals.expect(close);
        return calls;
    }

    /** Reads calls up to a token, which it consumes too. */
    private static List<WrittenCall> callsBefore(String end, LiteralReader literals) throws LiteralReader.Invalid {
        List<WrittenCall> calls = new ArrayList<>();
        while (!literals.skip(end)) {
            calls.add(new WrittenCall(
                    new ToolCall(literals.name(), literals.keywords().toString()), ""));
            literals.skip(",");
        }
        return calls;
    }
}
