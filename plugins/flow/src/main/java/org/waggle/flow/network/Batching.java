package org.waggle.flow.network;

import java.util.List;
import java.util.function.Function;

/** Computes rows in batches of a bounded size. */
public final class Batching {
    private Batching() {}

    /** Returns a row for each input, in order. */
    public static <T> float[][] map(List<T> inputs, int batchSize, Function<List<T>, float[][]> rows) {
        float[][] all = new float[inputs.size()][];
        for (int from = 0; from < all.length; from += batchSize) {
            int to = Math.min(all.length, from + batchSize);
            System.arraycopy(rows.apply(inputs.subList(from, to)), 0, all, from, to - from);
        }
        return all;
    }
}
