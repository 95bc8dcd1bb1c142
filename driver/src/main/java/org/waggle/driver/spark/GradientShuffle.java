package org.waggle.driver.spark;

import org.apache.spark.HashPartitioner;
import org.apache.spark.api.java.JavaPairRDD;
import org.apache.spark.api.java.JavaRDD;
import org.waggle.driver.spark.state.GradientShard;
import scala.Tuple2;

/**
 * Shuffles gradients so that each byte is written once. For a plain {@code partitionBy}, Spark writes a file per shard
 * and concatenates them, or above 200 shards buffers the serialized gradient on the heap. With a map-side combiner it
 * sorts references and streams the values into the final file, whatever the session's settings.
 */
public final class GradientShuffle {

    private static final long FETCH_BYTES = 64L << 20;

    private GradientShuffle() {}

    /**
     * Returns how many parts of a shard a reduce task fetches, and so holds, at once.
     *
     * @param partBytes size of one part in float32
     */
    public static int partsAtOnce(long partBytes) {
        return (int) Math.max(2, FETCH_BYTES / Math.max(1, partBytes));
    }

    /**
     * Returns an RDD whose partition {@code i} holds all lanes' parts of shard {@code i}, in lane order. They are
     * fetched as they are read.
     *
     * @param parts keyed by shard, at most one per lane and shard; a node's lanes increase with the partition
     * @param partBytes size of the largest part in float32
     */
    public static JavaRDD<GradientShard> byShard(
            JavaRDD<Tuple2<Integer, GradientShard>> parts, int shards, long partBytes) {
        // Keys are unique and hash to their shard. Spark must not add parts, because it would do so in arrival order.
        JavaPairRDD<Integer, GradientShard> keyed =
                parts.mapToPair(part -> new Tuple2<>(part._2().lane() * shards + part._1(), part._2()));
        return Transfers.shuffle(keyed, new Combining(shards, partsAtOnce(partBytes)));
    }

    private record Combining(int shards, int atOnce) implements Transfers.Shuffle {
        @Override
        public <V> JavaRDD<V> apply(JavaPairRDD<Integer, V> parts) {
            JavaPairRDD<Integer, V> shuffled = parts.reduceByKey(new HashPartitioner(shards), (first, second) -> {
                throw new IllegalStateException("A lane sent a shard twice");
            });
            return OrderedShuffleRdd.of(shuffled, atOnce);
        }
    }
}
