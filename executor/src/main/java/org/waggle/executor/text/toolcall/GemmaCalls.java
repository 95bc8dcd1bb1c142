package org.waggle.executor.text.toolcall;

import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** {@code call:NAME{key:value,...}} between two tags. {@link LiteralReader} describes the values. */
enum GemmaCalls implements CallSyntax {
    /** {@code <start_function_call>call:NAME{key:<escape>text<escape>}<end_function_call>}. */
    FUNCTION_GEMMA("<start_function_call>", "<end_function_call>"),
    /** {@code <|tool_call>call:NAME{key:<|"|>text<|"|>}<tool_call|>}. */
    GEMMA4("<|tool_call>", "<tool_call|>");

    private final Pattern open;
    private final String close;

    GemmaCalls(String open, String close) {
        this.open = Pattern.compile(Pattern.quote(open));
        this.close = close;
    }

    @Override
    public Pattern opening() {
        return open;
    }

    @Override
    public CallBlock read(String text, MatchResult opening) {
        LiteralReader literals = new LiteralReader(text, opening.end());
        try {
            literals.expect("call:");
            String name = literals.name();
            String arguments = literals.dictionary().toString();
            literals.expect(close);
            return CallBlock.of(name, arguments, literals.position());
        } catch (LiteralReader.Invalid e) {
            return CallBlock.malformed("the tool call must be call:NAME{key:value,...}", literals.after(close));
        }
    }
}
