package org.waggle.driver.spark;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.Partition;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.rdd.RDD;
import org.waggle.driver.spark.state.WeightShard;

/** Regroups weight shards without a shuffle. Each partition reads a range of them, lazily and in order. */
public final class ShardRangeRdd extends CustomRdd<WeightShard> {
    private final RDD<WeightShard> weights;
    private final List<Range> ranges;

    /**
     * Consecutive shards. Ranges may overlap.
     *
     * @param last inclusive
     * @param atOnce how many the task fetches, and so holds, at once
     */
    public record Range(int first, int last, int atOnce) implements Serializable {
        private IntStream shards() {
            return IntStream.rangeClosed(first, last);
        }
    }

    /** Returns an RDD with one partition for each range of the partitions of {@code weights}. */
    public static JavaRDD<WeightShard> of(JavaRDD<WeightShard> weights, List<Range> ranges) {
        return new ShardRangeRdd(weights.rdd(), new ArrayList<>(ranges)).toJavaRDD();
    }

    private ShardRangeRdd(RDD<WeightShard> weights, List<Range> ranges) {
        super(
                weights.sparkContext(),
                List.of(new ParentPartitions<>(
                        weights, index -> ranges.get(index).shards())),
                SparkTypes.<WeightShard>anyTag());
        this.weights = weights;
        this.ranges = ranges;
    }

    @Override
    public Partition[] getPartitions() {
        List<Partition> all = Arrays.asList(weights.partitions());
        return IntStream.range(0, ranges.size())
                .mapToObj(index -> new RangePartition(
                        index,
                        new ArrayList<>(all.subList(
                                ranges.get(index).first(), ranges.get(index).last() + 1))))
                .toArray(Partition[]::new);
    }

    @Override
    public scala.collection.Iterator<WeightShard> compute(Partition split, TaskContext context) {
        List<Partition> shards = ((RangePartition) split).shards();
        int atOnce = ranges.get(split.index()).atOnce();
        return SparkTypes.asScala(new GatheredShards(weights, shards, context, atOnce).iterator());
    }

    /** A task with its parent partitions, which it must carry because executors cannot list an RDD's partitions. */
    private record RangePartition(int index, List<Partition> shards) implements Partition {}
}
