package org.waggle.driver.spark.state;

import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;

/**
 * Reuses the arrays that shards are deserialized into. Allocating such a large array is slow: the JVM zeroes it, and
 * the kernel must map new heap pages. References are weak, so an idle pool needs no cleanup.
 */
final class ArrayPool {

    private static final Deque<WeakReference<float[]>> FREE = new ArrayDeque<>();

    private ArrayPool() {}

    /** Returns an array with arbitrary contents. Releasing it is optional. */
    static float[] take(int length) {
        synchronized (FREE) {
            for (Iterator<WeakReference<float[]>> free = FREE.iterator(); free.hasNext(); ) {
                float[] array = free.next().get();
                if (array == null) {
                    free.remove();
                } else if (array.length == length) {
                    free.remove();
                    return array;
                }
            }
        }
        return new float[length];
    }

    /** Takes back an array that nothing reads or writes any more. */
    static void release(float[] array) {
        synchronized (FREE) {
            FREE.push(new WeakReference<>(array));
        }
    }
}
