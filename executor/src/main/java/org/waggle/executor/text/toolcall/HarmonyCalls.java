package org.waggle.executor.text.toolcall;

import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A message of gpt-oss with a recipient: {@code to=functions.NAME<|channel|>commentary json<|message|>JSON} in its
 * template, and {@code <|channel|>commentary to=functions.NAME <|constrain|>json<|message|>JSON} as the model often
 * writes it. The {@code <|call|>} after it ends the turn.
 */
record HarmonyCalls() implements CallSyntax {
    private static final String RECIPIENT = "to=";
    private static final Pattern OPEN = Pattern.compile("(?:<\\|channel\\|>\\w{1,32}+)? ?to=[^\\s<]{0,256}+"
            + "(?:<\\|channel\\|>|<\\|constrain\\|>|[\\w /-]){0,64}+<\\|message\\|>");

    @Override
    public Pattern opening() {
        return OPEN;
    }

    @Override
    public CallBlock read(String text, MatchResult opening) {
        String header = opening.group();
        String name = header.substring(header.indexOf(RECIPIENT) + RECIPIENT.length())
                .split("[\\s<]", 2)[0]
                .replaceFirst("^functions\\.", "");
        int end = JsonCalls.endOfValue(text, opening.end());
        return JsonCalls.named(name, text.substring(opening.end(), end), "", end);
    }
}
