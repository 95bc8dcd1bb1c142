package org.waggle.executor.engine;

/** The sizes into which prompts and appended tokens are cut for a forward pass, which bound its memory. */
public final class PrefillLimits {
    /** Target number of tokens per forward pass. */
    public static final int CHUNK_TOKENS = 2048;

    /**
     * Maximum number of tokens in a span of an append. It bounds attention's masks and scores, and is a multiple of
     * delta.py's chunk size.
     */
    public static final int SPAN_TOKENS = 128;

    private PrefillLimits() {}

    /** Returns how many prompts of a padded length are computed at once. */
    public static int rowsPerPart(int paddedLength) {
        return Padding.rows(CHUNK_TOKENS / paddedLength);
    }

    /** Returns a bound on the padded tokens of a pass, for prompts up to a length. */
    static long maxPrefillTokens(int slots, int promptTokens) {
        long padded = Padding.prompt(promptTokens);
        return Math.min(Padding.rows(slots) * padded, Math.max(CHUNK_TOKENS, padded) + (Padding.rows(1) - 1) * padded);
    }

    /** Returns a bound on the padded tokens of an append, or of a recurrent layer's padded span, in a session. */
    public static long maxAppendTokens(int slots, int maxLength) {
        return Math.min(CHUNK_TOKENS, (long) slots * maxLength + SPAN_TOKENS);
    }
}
