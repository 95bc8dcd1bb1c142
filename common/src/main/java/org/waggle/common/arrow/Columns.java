package org.waggle.common.arrow;

import java.util.List;
import java.util.Map;
import org.waggle.common.data.RejectedException;

/**
 * The columns of one batch as arrays, [rows]. Read each column once, in the order written, because a reader may be
 * single-pass.
 */
interface Columns {
    int rows();

    int[] ints(String name) throws RejectedException;

    long[] longs(String name) throws RejectedException;

    String[] texts(String name) throws RejectedException;

    List<List<String>> textLists(String name) throws RejectedException;

    float[][] floatLists(String name) throws RejectedException;

    List<Map<String, String>> textMaps(String name) throws RejectedException;

    /** Decodes a value from the columns. */
    interface Reading<T> {
        T of(Columns columns) throws RejectedException;
    }
}
