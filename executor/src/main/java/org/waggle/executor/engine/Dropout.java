package org.waggle.executor.engine;

import java.io.Serializable;
import org.waggle.common.data.Seed;

/**
 * The dropout of an adapter's inputs in one update (Srivastava et al., JMLR 2014). dropout.py computes the masks.
 *
 * <p>A token's masks depend only on the seed and on its sequence up to that token. So they are the same in any lane and
 * micro-batch, and whether or not sequences share the computation of their prompt.
 *
 * @param rate probability that an input is zeroed, in [0, 1); float32, in which the scripts carry it between passes
 * @param seed differs between updates
 */
public record Dropout(float rate, Seed seed) implements Serializable {
    /** No dropout. */
    public static final Dropout NONE = new Dropout(0, new Seed(0));

    /** Returns whether any input can be dropped. */
    public boolean isOn() {
        return rate > 0;
    }

    /** Returns an odd key for each token of a {@link PackedTokens#plan} with these sizes, [T]. */
    public int[] keys(int[] plan, int[] sizes) {
        int[] previous = PackedTokens.previous(plan, sizes);
        Seed start = seed.at("tokens");
        Seed[] prefixes = new Seed[previous.length];
        int[] keys = new int[previous.length];
        for (int token = 0; token < keys.length; token++) {
            prefixes[token] = (previous[token] < 0 ? start : prefixes[previous[token]]).at(plan[token]);
            keys[token] = (int) prefixes[token].bits() | 1;
        }
        return keys;
    }

    /** Returns the rate, and the 32-bit seed of the keys of the matrices' columns. */
    public double[] settings() {
        return new double[] {rate, (double) seed.at("columns").below(1L << 32)};
    }
}
