package org.waggle.executor.text.toolcall;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.common.data.Action;

/**
 * Llama 3's calls: JSON objects with a name and parameters that end the turn, with or without {@code <|python_tag|>}.
 * Parallel calls are separated by semicolons. A built-in tool is called as {@code <|python_tag|>NAME.call(key=value)}.
 */
public record BareJson() implements CallSyntax {
    private static final String TAG = "<\\|python_tag\\|>\\s*+";
    private static final Pattern OPEN = Pattern.compile(
            "(?:%s)?\\{(?=\\s*+\"(?:name|type|parameters|arguments)\")|%s[\\w-]++\\.call(?=\\()".formatted(TAG, TAG));
    private static final Pattern NEXT = Pattern.compile("\\s*+[;,]?\\s*+(?:%s)?(?=\\{)".formatted(TAG));
    /**
     * Matches an optional semicolon before the end of the text or an end-of-turn token. That token is part of the text
     * in a rendered conversation, or if it is not an EOS token.
     */
    private static final Pattern END_OF_TURN = Pattern.compile("(?:\\s*+;)?(?=\\s*+(?:\\z|<\\||</s>))");

    private static final Pattern ARGUMENTS = Pattern.compile("\"(?:parameters|arguments)\"\\s*+:");

    @Override
    public Pattern opening() {
        return OPEN;
    }

    @Override
    public CallBlock read(String text, MatchResult opening) {
        return opening.group().endsWith("{") ? objects(text, opening) : builtIn(text, opening);
    }

    private static CallBlock objects(String text, MatchResult opening) {
        List<String> objects = new ArrayList<>();
        Matcher next = NEXT.matcher(text);
        int end = opening.end() - 1;
        while (next.region(end, text.length()).lookingAt()) {
            end = JsonCalls.endOfValue(text, next.end());
            objects.add(text.substring(next.end(), end));
        }
        if (!objects.get(0).contains("\"name\"")
                || !ARGUMENTS.matcher(objects.get(0)).find()) {
            return CallBlock.text(end);
        }
        Matcher last = END_OF_TURN.matcher(text).region(end, text.length());
        CallBlock block = last.lookingAt()
                ? JsonCalls.oneOrMore("[" + String.join(",", objects) + "]", last.end())
                : CallBlock.malformed(JsonCalls.INVALID, end);
        // Without a marker, JSON in the middle of a sentence may just quote a call.
        boolean isMeant = opening.group().startsWith("<") || beginsAnswer(text, opening.start());
        return block.isWellFormed() || isMeant ? block : CallBlock.text(end);
    }

    private static boolean beginsAnswer(String text, int index) {
        int before = index;
        while (before > 0 && Character.isWhitespace(text.charAt(before - 1))) {
            before--;
        }
        return before == 0 || text.startsWith(Action.END_OF_REASONING, before - Action.END_OF_REASONING.length());
    }

    private static CallBlock builtIn(String text, MatchResult opening) {
        String head = opening.group();
        String name =
                head.substring(head.indexOf('>') + 1, head.lastIndexOf('.')).strip();
        LiteralReader literals = new LiteralReader(text, opening.end());
        try {
            return CallBlock.of(name, literals.keywords().toString(), literals.position());
        } catch (LiteralReader.Invalid e) {
            return CallBlock.malformed("the tool call must be NAME.call(key=value, ...)", text.length());
        }
    }
}
