package org.waggle.driver.spark.state;

import java.io.Serializable;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.executor.model.policy.ModelSpec;

/**
 * Splits the flat vectors of all nodes into shards. Shard {@code node · shards + i} is the i-th equal-sized slice of
 * its node's vector; the last slices may be shorter or empty.
 *
 * @param parameters number of parameters of each node, [nodes]
 * @param shards shards per node
 */
public record ShardLayout(long[] parameters, int shards) implements Serializable {
    /** Splits each model into the given number of shards. */
    public static ShardLayout of(List<ModelSpec> specs, int shards) {
        return new ShardLayout(specs.stream().mapToLong(ModelSpec::parameters).toArray(), shards);
    }

    /** Returns the index of the swarm node whose model a shard belongs to. */
    public int node(int shard) {
        return shard / shards;
    }

    /** Returns a shard's index within its node. */
    public int inNode(int shard) {
        return shard % shards;
    }

    /** Returns the global indices of a swarm node's shards. */
    public Stream<Integer> shardsOf(int node) {
        return IntStream.range(node * shards, (node + 1) * shards).boxed();
    }

    /** True for the first shard of a node. */
    public boolean isFirst(int shard) {
        return shard % shards == 0;
    }

    /** Returns the offset of a shard's first value in its node's flat weight vector. */
    public long from(int shard) {
        return Math.min(shard % shards * run(shard), parameters[node(shard)]);
    }

    /** Returns the shard that holds a value of a node's flat weight vector. */
    public int holding(int node, long value) {
        return node * shards + (int) (value / run(node * shards));
    }

    /** Number of values of the shard. */
    public int length(int shard) {
        return Math.toIntExact(Math.min(from(shard) + run(shard), parameters[node(shard)]) - from(shard));
    }

    /** Returns the size of the largest shard in float32. */
    public long maxBytes() {
        return IntStream.range(0, parameters.length)
                        .mapToLong(node -> run(node * shards))
                        .max()
                        .orElse(0)
                * Float.BYTES;
    }

    private long run(int shard) {
        return (parameters[node(shard)] + shards - 1) / shards;
    }
}
