package org.waggle.flow.network;

/** Computes rows in batches of a bounded size. */
public final class Batching {
    private Batching() {}

    /** Computes the rows [from, to). */
    @FunctionalInterface
    public interface Rows {
        /** Returns the rows [from, to). */
        float[][] of(int from, int to);
    }

    /** Returns all rows, in order. */
    public static float[][] map(int count, int batchSize, Rows rows) {
        float[][] all = new float[count][];
        for (int from = 0; from < count; from += batchSize) {
            int to = Math.min(count, from + batchSize);
            System.arraycopy(rows.of(from, to), 0, all, from, to - from);
        }
        return all;
    }
}
