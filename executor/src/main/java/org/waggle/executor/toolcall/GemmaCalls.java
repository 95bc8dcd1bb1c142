package org.waggle.executor.toolcall;

import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * {@code <start_function_call>call:NAME{key:<escape>text<escape>}<end_function_call>}, as FunctionGemma writes calls.
 */
record GemmaCalls() implements CallSyntax {
    private static final Pattern OPEN = Pattern.compile("<start_function_call>");
    private static final String CLOSE = "<end_function_call>";

    @Override
    public Pattern opening() {
        return OPEN;
    }

    @Override
    public CallBlock read(String text, MatchResult opening) {
        LiteralReader literals = new LiteralReader(text, opening.end());
        try {
            literals.expect("call:");
            String name = literals.name();
            String arguments = literals.dictionary().toString();
            literals.expect(CLOSE);
            return CallBlock.of(name, arguments, literals.position());
        } catch (LiteralReader.Invalid e) {
            return CallBlock.malformed("the tool call must be call:NAME{key:value,...}", literals.after(CLOSE));
        }
    }
}
