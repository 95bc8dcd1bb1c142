package org.waggle.driver.dataset.snapshot;

import org.apache.spark.unsafe.hash.Murmur3_x86_32;

/**
 * Finds keys that Spark SQL's hash partitioning sends to chosen partitions, as a substitute for Spark 4.1's
 * {@code repartitionById}. Using the partition numbers themselves as keys would leave a third of the tasks idle and
 * give others several partitions' rows.
 */
final class PartitionKeys {
    /**
     * The seed of Spark's partitioning hash. Spark cannot change the hash or the seed, because stored bucketed tables
     * depend on them.
     */
    private static final int SEED = 42;

    private PartitionKeys() {}

    /** Returns, for each partition, an integer key that {@code repartition(partitions, key)} sends there. */
    static int[] of(int partitions) {
        int[] keys = new int[partitions];
        int found = 0;
        for (int key = 1; found < partitions; key++) {
            int partition = Math.floorMod(Murmur3_x86_32.hashInt(key, SEED), partitions);
            if (keys[partition] == 0) {
                keys[partition] = key;
                found++;
            }
        }
        return keys;
    }
}
