package org.waggle.executor.engine;

import java.util.Arrays;

/**
 * The padded sizes that make a sequence's rounding independent of its batch. They are empirical, and guarded by a test.
 * Rounding differs for matrix multiplications with fewer than four rows, for prefill attention whose length is not a
 * multiple of 16, and for attention over a KV cache whose length is not a multiple of 32.
 *
 * <p>Two limits remain, which only an isolated session avoids: see {@link #fewRows} and {@link #attentionClass}.
 * Standard layers need no padding on the CPU kernels.
 */
public final class Padding {
    private static final int MANY_ROWS = 128;
    private static final int ROWS = 4;
    private static final int PROMPT = 16;
    private static final int CACHE = 32;

    private static final int SHORT = 128;

    private Padding() {}

    /** Rounds a number of rows up to a positive multiple of 4. */
    public static int rows(int rows) {
        return roundUp(rows, ROWS);
    }

    /** Rounds a prompt's tokens up to a positive multiple of 16. */
    public static int prompt(int length) {
        return roundUp(length, PROMPT);
    }

    /**
     * Returns the padded number of prompts in a prefill. The count is rounded up as by {@link #rows}, but only until
     * the batch holds {@code MANY_ROWS} tokens. That size already exceeds the small-batch limit of {@link #fewRows}.
     */
    public static int prompts(int count, int paddedLength) {
        return Math.max(count, Math.min(rows(count), roundUp(MANY_ROWS, paddedLength) / paddedLength));
    }

    /** Rounds the cached tokens up to a positive multiple of 32. */
    public static int cache(int length) {
        return roundUp(length, CACHE);
    }

    /**
     * Returns a key that is equal for padded lengths at which attention gives bitwise identical results. A matrix
     * multiplication splits a long sum into blocks whose size depends on the sum's length, zeros included.
     */
    public static int attentionClass(int paddedLength) {
        return Math.max(SHORT, paddedLength);
    }

    /**
     * Returns the largest row count up to which oneDNN rounds a model's matrix multiplications identically. It is lower
     * if a matrix has few outputs and many inputs, as the gates of Qwen3.5 do.
     */
    public static int fewRows(ParameterLayout layout) {
        boolean narrow = layout.parameters().stream()
                .anyMatch(weight -> weight.isLinear() && weight.rows() < 64 && weight.columns() > 512);
        return narrow ? 16 : 64;
    }

    /** Concatenates two arrays into the rows of a [2, n] tensor. */
    public static int[] pairs(int[] first, int[] second) {
        int[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }

    private static int roundUp(int value, int multiple) {
        return Math.max(1, (value + multiple - 1) / multiple) * multiple;
    }
}
