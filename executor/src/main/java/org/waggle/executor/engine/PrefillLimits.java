package org.waggle.executor.engine;

/** The sizes into which prompts and appended tokens are cut for a forward pass, which bound its memory. */
public final class PrefillLimits {
    /** Target number of tokens per forward pass. */
    public static final int CHUNK_TOKENS = 2048;

    /**
     * Maximum length of a span, the unit into which tokens appended to a cached sequence are split. It limits the size
     * of attention's masks and scores, and is a multiple of delta.py's chunk size.
     */
    public static final int SPAN_TOKENS = 128;

    private PrefillLimits() {}

    /** Returns how many prompts of a padded length are computed at once. */
    public static int rowsPerPart(int paddedLength) {
        return Math.max(1, CHUNK_TOKENS / paddedLength);
    }

    /**
     * Returns an upper bound on the tokens of one prefill pass, including padding, for prompts of at most
     * {@code promptTokens} tokens.
     */
    static long maxPrefillTokens(int slots, int promptTokens) {
        long padded = Padding.prompt(promptTokens);
        return Math.min(Padding.rows(slots) * padded, Math.max(CHUNK_TOKENS, padded));
    }

    /**
     * Returns an upper bound on the tokens, including padding, of one forward pass that appends to cached sequences.
     * The bound also covers a span of those tokens as a recurrent layer pads it.
     */
    public static long maxAppendTokens(int slots, int maxLength) {
        return Math.min(CHUNK_TOKENS, (long) slots * maxLength + SPAN_TOKENS);
    }
}
