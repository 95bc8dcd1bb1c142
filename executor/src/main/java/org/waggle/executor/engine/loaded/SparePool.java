package org.waggle.executor.engine.loaded;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps large CPU tensors from one step to the next. The OS zeroes fresh memory page by page on first access, which can
 * take a tenth of a step.
 *
 * <p>A pool holds one size at a time: taking another size frees the pooled values. Thread-safe.
 */
public final class SparePool<T> {
    private static final List<SparePool<?>> ALL = new CopyOnWriteArrayList<>();

    private final Consumer<T> release;
    private final List<T> spare = new ArrayList<>();
    private @Nullable Object size;

    private SparePool(Consumer<T> release) {
        this.release = release;
    }

    /** Creates a pool for the life of the process, given how to free a value. */
    public static <T> SparePool<T> of(Consumer<T> release) {
        SparePool<T> pool = new SparePool<>(release);
        ALL.add(pool);
        return pool;
    }

    /** Frees the values that are not in use, in all pools. */
    public static void freeAll() {
        ALL.forEach(SparePool::free);
    }

    /**
     * Returns a spare value with its old contents, or else a new one. Values of equal sizes must be interchangeable.
     */
    public synchronized T take(Object wanted, Supplier<T> create) {
        if (!wanted.equals(size)) {
            free();
        }
        return spare.isEmpty() ? create.get() : spare.remove(spare.size() - 1);
    }

    /** Keeps a value for a later {@link #take}, or frees it if the pool holds another size. */
    public synchronized void giveBack(Object ownSize, T value) {
        if (spare.isEmpty() || ownSize.equals(size)) {
            size = ownSize;
            spare.add(value);
        } else {
            release.accept(value);
        }
    }

    private synchronized void free() {
        spare.forEach(release);
        spare.clear();
    }
}
