package org.waggle.executor.engine.decoding;

import java.util.Arrays;
import org.waggle.executor.engine.Padding;

/**
 * Splits the rows of a decoding step into runs of consecutive rows that share one attention call ({@code Runs} in
 * attention.py), so that no row is padded to a length that changes its rounding.
 */
final class KeyRuns {
    private KeyRuns() {}

    /**
     * Groups consecutive rows into runs that share one attention call. Returns [2, n]: the number of rows in each run,
     * and the number of attention keys that the run reads.
     *
     * @param lengths number of keys of each row; 0 for an idle row, which can join any run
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
