package org.waggle.common.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LruCacheTest {
    /** Returns the keys that miss a cache, when all values have one size. */
    private static List<String> misses(long limit, long size, String... keys) {
        LruCache<String, String> cache = new LruCache<>(limit, value -> size);
        List<String> misses = new ArrayList<>();
        for (String key : keys) {
            assertThat(cache.of(key, () -> {
                        misses.add(key);
                        return key;
                    }))
                    .isEqualTo(key);
        }
        return misses;
    }

    @ParameterizedTest
    @ValueSource(longs = {100, 3L << 30})
    void theLeastRecentlyUsedValueIsEvicted(long size) {
        assertThat(misses(size * 5 / 2, size, "a", "b", "a", "c", "a", "b")).containsExactly("a", "b", "c", "b");
    }

    @Test
    void aNewValueDisplacesOneThatWasUsedMoreOften() {
        assertThat(misses(1, 1, "a", "a", "a", "a", "b", "b")).containsExactly("a", "b");
    }

    @Test
    void theLatestValueStaysEvenIfItExceedsTheLimit() {
        assertThat(misses(10, 100, "a", "a", "b", "a")).containsExactly("a", "b", "a");
    }

    @Test
    void anErrorIsThrownAsItIsAndNotKept() {
        LruCache<String, String> cache = new LruCache<>(1);
        Error full = new OutOfMemoryError("Java heap space");
        Supplier<String> failing = () -> {
            throw full;
        };

        assertThatThrownBy(() -> cache.of("a", failing)).isSameAs(full).hasMessage("Java heap space");
        assertThat(cache.of("a", () -> "loaded")).isEqualTo("loaded");
    }

    @Test
    @Timeout(300)
    void aThreadThatWaitsForAFailingLoadLoadsForItself() throws Exception {
        LruCache<String, String> cache = new LruCache<>(1);
        RuntimeException killed = new IllegalStateException("killed");
        FutureTask<String> other = new FutureTask<>(() -> cache.of("a", () -> "loaded"));
        Thread thread = new Thread(other);
        Supplier<String> failing = () -> {
            thread.start();
            while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
                Thread.onSpinWait();
            }
            assertThat(other).isNotDone();
            throw killed;
        };

        assertThatThrownBy(() -> cache.of("a", failing)).isSameAs(killed).hasMessage("killed");
        assertThat(other.get()).isEqualTo("loaded");
    }
}
