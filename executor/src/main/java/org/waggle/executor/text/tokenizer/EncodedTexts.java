package org.waggle.executor.text.tokenizer;

import java.util.stream.IntStream;

/**
 * One text or a pair of texts, tokenized with the special tokens around them.
 *
 * @param ids token ids, [tokens]
 * @param types token type ids, [tokens]
 * @param texts index of the text that each token comes from, 0 or 1; -1 for a token that was added, [tokens]
 */
public record EncodedTexts(int[] ids, int[] types, int[] texts) {
    /** The end of a text that truncation removes tokens from. */
    enum Side {
        LEFT,
        RIGHT
    }

    /**
     * Truncates to {@code limit} tokens, shortening the longer text first, as transformers' {@code longest_first} does.
     * Special tokens are kept.
     */
    EncodedTexts truncated(int limit, Side side) {
        if (ids.length <= limit) {
            return this;
        }
        int[] lengths = {length(0), length(1)};
        int room = Math.max(0, limit - (ids.length - lengths[0] - lengths[1]));
        int shorter = lengths[0] > lengths[1] ? 1 : 0;
        int[] kept = new int[2];
        kept[shorter] = Math.min(lengths[shorter], room / 2);
        kept[1 - shorter] = room - kept[shorter];
        int[] seen = new int[2];
        IntStream.Builder remaining = IntStream.builder();
        for (int i = 0; i < ids.length; i++) {
            int token = side == Side.RIGHT ? i : ids.length - 1 - i;
            if (texts[token] < 0 || seen[texts[token]]++ < kept[texts[token]]) {
                remaining.add(token);
            }
        }
        int[] tokens = remaining.build().sorted().toArray();
        return new EncodedTexts(at(ids, tokens), at(types, tokens), at(texts, tokens));
    }

    private int length(int text) {
        return (int) IntStream.of(texts).filter(index -> index == text).count();
    }

    private static int[] at(int[] values, int[] indices) {
        return IntStream.of(indices).map(index -> values[index]).toArray();
    }
}
