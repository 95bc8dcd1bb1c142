package org.waggle.driver.spark;

import java.util.stream.IntStream;
import org.apache.spark.Partition;
import org.apache.spark.rdd.RDD;

/**
 * Stands for a partition of an RDD that may yet be checkpointed, and is replaced by it when a task is serialized.
 * Holding a partition from before the checkpoint would keep the whole lineage alive.
 */
record CurrentPartition(RDD<?> rdd, int index) implements Partition {
    static Partition[] allOf(RDD<?> rdd) {
        return IntStream.range(0, rdd.getNumPartitions())
                .mapToObj(index -> new CurrentPartition(rdd, index))
                .toArray(Partition[]::new);
    }

    private Object writeReplace() {
        Partition current = rdd.partitions()[index];
        return current instanceof CurrentPartition nested ? nested.writeReplace() : current;
    }
}
