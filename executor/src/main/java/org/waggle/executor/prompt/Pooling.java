package org.waggle.executor.prompt;

import java.util.Arrays;
import java.util.List;
import org.waggle.executor.text.tokenizer.Passage;

/**
 * Transformers' pooling for sequence classification: the score is read at the last non-padding token, even if the
 * padding token is EOS.
 *
 * @param padding id of the padding token; -1 for none
 */
public record Pooling(int padding) {
    /** Returns the number of tokens without trailing padding. */
    public int length(int[] tokens) {
        int length = tokens.length;
        while (length > 0 && tokens[length - 1] == padding) {
            length--;
        }
        return length;
    }

    /**
     * Splits a sequence into two passages. The first is the prefix shared with the prompt, which is computed once for
     * all completions of a group. The second is the rest, up to the last non-padding token.
     *
     * @param whole prompt and completion tokenized as one text, [tokens], at least one
     */
    List<Passage> passages(int[] prompt, int[] whole) {
        int end = Math.max(1, length(whole));
        int mismatch = Arrays.mismatch(prompt, whole);
        int shared = Math.max(1, Math.min(mismatch < 0 ? end : mismatch, end - 1));
        return List.of(
                new Passage(Arrays.copyOf(whole, shared), false),
                new Passage(Arrays.copyOfRange(whole, shared, end), true));
    }
}
