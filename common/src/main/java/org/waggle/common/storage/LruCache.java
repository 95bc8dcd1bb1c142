package org.waggle.common.storage;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.ExecutionError;
import com.google.common.util.concurrent.UncheckedExecutionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Keeps the most recently used values, in the Guava that Spark ships. A training step uses new values a few times and
 * then never again, so a cache that favors frequent ones, as Caffeine does, would load each anew. Thread-safe.
 */
public final class LruCache<K, V> {
    /** Guava 14, which Spark 3.5 and 4.0 ship, adds weights in an int. */
    private static final long MAX_WEIGHT = 1 << 29;

    private final Cache<K, V> cache;

    /** Limits the sum of the values' sizes. A value above the limit stays, alone, until the next one is loaded. */
    public LruCache(long limit, ToLongFunction<V> size) {
        long unit = limit / MAX_WEIGHT + 1;
        cache = CacheBuilder.newBuilder()
                .concurrencyLevel(1) // Further segments would divide the limit among them.
                .maximumWeight(limit / unit)
                .weigher((K key, V value) -> (int) Math.min((size.applyAsLong(value) + unit - 1) / unit, limit / unit))
                .build();
    }

    /** Limits the number of values. */
    public LruCache(int limit) {
        this(limit, value -> 1);
    }

    /**
     * Returns a key's value, which callers must not modify. One thread loads a missing value while the others wait. Its
     * failure, which may be an interruption, is thrown in that thread alone.
     */
    public V of(K key, Supplier<V> load) {
        AtomicBoolean hasLoaded = new AtomicBoolean();
        try {
            return cache.get(key, () -> {
                hasLoaded.set(true);
                return load.get();
            });
        } catch (ExecutionException | UncheckedExecutionException | ExecutionError e) {
            if (!hasLoaded.get()) {
                return of(key, load);
            }
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(e);
        }
    }
}
