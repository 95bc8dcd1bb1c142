package org.waggle.executor.rollout.sampler;

import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * Stop strings, as in vLLM: generation ends at the token that completes one, and the text is cut before the earliest
 * match.
 *
 * @param texts the stop strings, none empty
 */
record StopStrings(List<String> texts) {
    /** Maximum UTF-8 bytes per UTF-16 code unit. Every non-special token has at least one byte. */
    private static final int BYTES = 3;

    /** Returns whether the latest token completed a stop string. */
    boolean end(int[] tokens, int length, Function<int[], String> decode) {
        int window = BYTES * texts.stream().mapToInt(String::length).max().orElse(0) + 1;
        return !texts.isEmpty()
                && isIn(decode.apply(Arrays.copyOfRange(tokens, Math.max(0, length - window), length)))
                && isIn(decode.apply(Arrays.copyOf(tokens, length)));
    }

    boolean isIn(String text) {
        return texts.stream().anyMatch(text::contains);
    }

    /** Returns the text before the earliest stop string. */
    String cut(String text) {
        return text.substring(
                0,
                texts.stream()
                        .mapToInt(text::indexOf)
                        .filter(index -> index >= 0)
                        .min()
                        .orElse(text.length()));
    }
}
