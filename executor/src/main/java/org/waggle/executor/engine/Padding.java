package org.waggle.executor.engine;

import java.util.Arrays;

/**
 * Sizes that batches are padded to, so that the last bits of a sequence do not depend on what else is in the batch.
 * Found by trying (and watched by a test): products of fewer than four rows are rounded differently; so is attention
 * over a whole prompt whose length is no multiple of 16, and attention over a cache whose length is no multiple of 32.
 *
 * <p>Two limits remain, which only an isolated session avoids: see {@link #fewRows} and {@link #attentionClass}.
 */
final class Padding {
    private static final int MANY_ROWS = 128;
    private static final int ROWS = 4;
    private static final int PROMPT = 16;
    private static final int CACHE = 32;

    private static final int SHORT = 128;

    private Padding() {}

    static int rows(int rows) {
        return roundUp(rows, ROWS);
    }

    static int prompt(int length) {
        return roundUp(length, PROMPT);
    }

    /** Returns the rows of a prefill: {@link #rows}, unless fewer already pass the limit of {@link #fewRows}. */
    static int prompts(int count, int paddedLength) {
        return Math.max(count, Math.min(rows(count), roundUp(MANY_ROWS, paddedLength) / paddedLength));
    }

    static int cache(int length) {
        return roundUp(length, CACHE);
    }

    /**
     * Returns equal numbers for padded lengths that keep their bits when padded to the longer one. A matrix product
     * cuts a long sum into blocks whose size depends on the sum's length, zeros included.
     */
    static int attentionClass(int paddedLength) {
        return Math.max(SHORT, paddedLength);
    }

    /**
     * Returns the most rows up to which oneDNN rounds a model's products alike. They are fewer if a matrix has few
     * outputs and many inputs, as the gates of Qwen3.5 do.
     */
    static int fewRows(ParameterLayout layout) {
        boolean narrow = layout.parameters().stream()
                .anyMatch(weight -> weight.isLinear() && weight.rows() < 64 && weight.columns() > 512);
        return narrow ? 16 : 64;
    }

    /** [2, n]: the first array, then the second. */
    static int[] pairs(int[] first, int[] second) {
        int[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }

    private static int roundUp(int value, int multiple) {
        return Math.max(1, (value + multiple - 1) / multiple) * multiple;
    }
}
