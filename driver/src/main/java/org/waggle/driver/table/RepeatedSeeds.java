package org.waggle.driver.table;

import java.util.HashMap;
import org.apache.spark.SparkContext;
import org.apache.spark.TaskContext;
import org.apache.spark.util.AccumulatorV2;
import org.waggle.common.warning.WarningKind;

/**
 * Prints a hint, once, if two rows of a table have the same seed. It is an accumulator in the generation job, because a
 * separate job would compute the caller's table twice. Only the first rows of each partition are compared.
 */
final class RepeatedSeeds extends AccumulatorV2<Long, Boolean> {
    private static final long serialVersionUID = 1;
    private static final int ROWS_PER_TASK = 4096;
    private static final int ROWS_PER_STAGE = 1 << 17;

    /** On the driver, the row that each seed was first seen in. A retried task reports the same rows again. */
    private final HashMap<Long, Long> rows = new HashMap<>();

    private long[] seeds = {};
    private int count;
    private int stage = -1;
    private int partition;
    private boolean isFound;

    static RepeatedSeeds on(SparkContext spark) {
        RepeatedSeeds seeds = new RepeatedSeeds();
        spark.register(seeds);
        return seeds;
    }

    @Override
    public synchronized void add(Long seed) {
        if (count == 0) {
            seeds = new long[ROWS_PER_TASK];
            stage = TaskContext.get().stageId();
            partition = TaskContext.get().partitionId();
        }
        if (count < seeds.length) {
            seeds[count++] = seed;
        }
    }

    @Override
    public synchronized void merge(AccumulatorV2<Long, Boolean> other) {
        RepeatedSeeds task = (RepeatedSeeds) other;
        if (isFound || task.count == 0) {
            return;
        }
        if (task.stage != stage) {
            // Another action computes the same rows again, maybe in other partitions.
            rows.clear();
            stage = task.stage;
        }
        for (int i = 0; i < task.count && !isFound && rows.size() < ROWS_PER_STAGE; i++) {
            long row = (long) task.partition * ROWS_PER_TASK + i;
            isFound = rows.computeIfAbsent(task.seeds[i], seed -> row) != row;
        }
        if (isFound) {
            rows.clear();
            InferenceHints.print(WarningKind.REPEATED_SEEDS.of(
                    "some rows have the same prompt and seed, so their samples are not independent (set n for"
                            + " several samples of each row, or seed_column, in Spark ML seedCol, to a column that tells the"
                            + " rows apart)"));
        }
    }

    @Override
    public synchronized boolean isZero() {
        return count == 0 && rows.isEmpty() && !isFound;
    }

    @Override
    public RepeatedSeeds copyAndReset() {
        return new RepeatedSeeds();
    }

    @Override
    public synchronized RepeatedSeeds copy() {
        RepeatedSeeds copy = new RepeatedSeeds();
        copy.rows.putAll(rows);
        copy.seeds = seeds.clone();
        copy.count = count;
        copy.stage = stage;
        copy.partition = partition;
        copy.isFound = isFound;
        return copy;
    }

    @Override
    public synchronized void reset() {
        rows.clear();
        count = 0;
        isFound = false;
    }

    @Override
    public synchronized Boolean value() {
        return isFound;
    }
}
