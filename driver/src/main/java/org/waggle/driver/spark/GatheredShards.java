package org.waggle.driver.spark;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Queue;
import java.util.concurrent.Callable;
import org.waggle.driver.spark.state.WeightShard;

/**
 * A model's shards as a task reads them: a few at once, since one stream does not fill a network link.
 *
 * @param reads each shard's fetch from the block manager, in the order of iteration
 * @param atOnce how many of them run together
 */
public record GatheredShards(List<Callable<WeightShard>> reads, int atOnce) implements Iterable<WeightShard> {
    /** The number of shards that a task fetches, and so holds, at once. */
    public static final int AT_ONCE = 4;

    /** Reads {@link #AT_ONCE} shards at a time. */
    public GatheredShards(List<Callable<WeightShard>> reads) {
        this(reads, AT_ONCE);
    }

    @Override
    public Iterator<WeightShard> iterator() {
        return new Iterator<>() {
            private final Queue<WeightShard> fetched = new ArrayDeque<>();
            private int requested;

            @Override
            public boolean hasNext() {
                return !fetched.isEmpty() || requested < reads.size();
            }

            @Override
            public WeightShard next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                if (fetched.isEmpty()) {
                    int from = requested;
                    requested = Math.min(from + atOnce, reads.size());
                    fetched.addAll(TaskThreads.runAll(reads.subList(from, requested)));
                }
                return fetched.remove();
            }
        };
    }
}
