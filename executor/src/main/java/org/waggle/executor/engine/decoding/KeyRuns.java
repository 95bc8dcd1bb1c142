package org.waggle.executor.engine.decoding;

import java.util.Arrays;
import org.waggle.executor.engine.Padding;

/**
 * Cuts the rows of a step into runs that attend in one call ({@code Runs} in attention.py), so that no row is padded
 * further than keeps its bits.
 */
final class KeyRuns {
    private KeyRuns() {}

    /**
     * Returns [2, n]: the rows of each run, and the keys that they read.
     *
     * @param lengths keys of each row; 0 for an idle row, which joins any run
     */
    static int[] of(int[] lengths) {
        int[] rows = new int[lengths.length];
        int[] keys = new int[lengths.length];
        int run = 0;
        for (int length : lengths) {
            if (length > 0) {
                int padded = Padding.cache(length);
                if (keys[run] > 0 && Padding.attentionClass(keys[run]) != Padding.attentionClass(padded)) {
                    run++;
                }
                keys[run] = Math.max(keys[run], padded);
            }
            rows[run]++;
        }
        return Padding.pairs(Arrays.copyOf(rows, run + 1), Arrays.copyOf(keys, run + 1));
    }
}
