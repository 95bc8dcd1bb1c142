package org.waggle.explore.network;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.Seed;

/** Orders and splits lists. */
public final class MiniBatches {
    private MiniBatches() {}

    /** Returns the items in a uniformly random order. */
    public static <T> List<T> shuffled(List<T> items, Seed seed) {
        List<T> order = new ArrayList<>(items);
        for (int i = order.size() - 1; i > 0; i--) {
            Collections.swap(order, i, (int) seed.at(i).below(i + 1L));
        }
        return order;
    }

    /** Returns up to {@code count} items, sampled without replacement. */
    public static <T> List<T> sample(List<T> items, int count, Seed seed) {
        return List.copyOf(shuffled(items, seed).subList(0, Math.min(count, items.size())));
    }

    /** Returns consecutive batches of a size; the last may be smaller. */
    public static <T> List<List<T>> of(List<T> items, int size) {
        return IntStream.iterate(0, from -> from < items.size(), from -> from + size)
                .mapToObj(from -> List.copyOf(items.subList(from, Math.min(items.size(), from + size))))
                .toList();
    }
}
