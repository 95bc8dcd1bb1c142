package org.waggle.executor.prompt;

import java.util.Arrays;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Ends the tokens of a plain text with EOS. */
final class EndOfText {
    private EndOfText() {}

    /** Appends EOS unless it is there already. */
    static int[] after(Tokenizer tokenizer, int[] tokens) {
        if (tokens.length > 0 && tokens[tokens.length - 1] == tokenizer.endOfSequence()) {
            return tokens;
        }
        int[] ended = Arrays.copyOf(tokens, tokens.length + 1);
        ended[tokens.length] = tokenizer.endOfSequence();
        return ended;
    }

    /**
     * As {@link #after}, but drops whitespace after a final EOS, which is never generated, instead of adding another.
     */
    static int[] afterTrained(Tokenizer tokenizer, int[] tokens) {
        int end = tokens.length;
        while (end > 0 && tokenizer.decodeVerbatim(new int[] {tokens[end - 1]}).isBlank()) {
            end--;
        }
        boolean hasEnded = end > 0 && tokens[end - 1] == tokenizer.endOfSequence();
        return hasEnded ? Arrays.copyOf(tokens, end) : after(tokenizer, tokens);
    }
}
