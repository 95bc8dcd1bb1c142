package org.waggle.driver.spark;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Queue;
import java.util.concurrent.Callable;
import org.apache.spark.Partition;
import org.apache.spark.TaskContext;
import org.apache.spark.rdd.RDD;
import org.waggle.driver.spark.state.WeightShard;

/**
 * A model's shards as a task reads them: a few at once, since one stream does not fill a network link.
 *
 * @param shards the partitions to fetch from the block manager, in the order of iteration
 * @param atOnce how many of them are fetched together
 */
public record GatheredShards(RDD<WeightShard> model, List<Partition> shards, TaskContext task, int atOnce)
        implements Iterable<WeightShard> {
    /** The number of shards that a task fetches, and so holds, at once. */
    public static final int AT_ONCE = 4;

    private Callable<WeightShard> read(Partition shard) {
        return () -> model.iterator(shard, task).next();
    }

    @Override
    public Iterator<WeightShard> iterator() {
        return new Iterator<>() {
            private final Queue<WeightShard> fetched = new ArrayDeque<>();
            private int requested;

            @Override
            public boolean hasNext() {
                return !fetched.isEmpty() || requested < shards.size();
            }

            @Override
            public WeightShard next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                if (fetched.isEmpty()) {
                    int from = requested;
                    requested = Math.min(from + atOnce, shards.size());
                    List<Callable<WeightShard>> reads = shards.subList(from, requested).stream()
                            .map(GatheredShards.this::read)
                            .toList();
                    fetched.addAll(TaskThreads.runAll(reads));
                }
                return fetched.remove();
            }
        };
    }
}
