package org.waggle.driver.spark;

import com.google.common.collect.AbstractIterator;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.spark.Partition;
import org.apache.spark.ShuffleDependency;
import org.apache.spark.SparkEnv;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaPairRDD;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.rdd.RDD;
import org.apache.spark.shuffle.ShuffleHandle;
import org.apache.spark.shuffle.ShuffleReader;
import org.jspecify.annotations.Nullable;

/**
 * Reads a shuffle in the order of its map tasks, a few of them at a time. Spark's own reader returns values as they
 * arrive, so a task that needs them in order would have to hold them all.
 */
final class OrderedShuffleRdd<V> extends CustomRdd<V> {
    private final ShuffleHandle shuffle;
    private final int mapTasks;
    private final int atOnce;
    private final int partitionCount;

    /**
     * Returns the values of a shuffle, sorted by key within each partition.
     *
     * @param shuffled the direct result of a shuffle, whose keys are unique and increase with the map task
     * @param atOnce how many map tasks' values are fetched together, at least 1
     */
    static <V> JavaRDD<V> of(JavaPairRDD<Integer, V> shuffled, int atOnce) {
        return new OrderedShuffleRdd<V>(shuffled.rdd(), atOnce).toJavaRDD();
    }

    private OrderedShuffleRdd(RDD<?> shuffled, int atOnce) {
        super(shuffled.sparkContext(), SparkTypes.list(shuffled.dependencies()), SparkTypes.<V>anyTag());
        ShuffleDependency<?, ?, ?> dependency = (ShuffleDependency<?, ?, ?>)
                SparkTypes.list(shuffled.dependencies()).get(0);
        this.shuffle = dependency.shuffleHandle();
        this.mapTasks = dependency.rdd().getNumPartitions();
        this.atOnce = atOnce;
        this.partitionCount = shuffled.getNumPartitions();
    }

    private record Index(int index) implements Partition {}

    @Override
    public Partition[] getPartitions() {
        return IntStream.range(0, partitionCount).mapToObj(Index::new).toArray(Partition[]::new);
    }

    @Override
    public scala.collection.Iterator<V> compute(Partition split, TaskContext task) {
        return SparkTypes.asScala(new Values(split.index(), task));
    }

    /** Fetches the next map tasks' values only when the previous ones have all been taken. */
    private final class Values extends AbstractIterator<V> {
        private final int partition;
        private final TaskContext task;
        private final Queue<V> fetched = new ArrayDeque<>();
        private int nextMapTask;

        Values(int partition, TaskContext task) {
            this.partition = partition;
            this.task = task;
        }

        @Override
        protected @Nullable V computeNext() {
            while (fetched.isEmpty() && nextMapTask < mapTasks) {
                int from = nextMapTask;
                nextMapTask += Math.min(atOnce, mapTasks - from);
                fetch(from, nextMapTask);
            }
            return fetched.isEmpty() ? endOfData() : fetched.remove();
        }

        @SuppressWarnings("deprecation") // Spark 4.2 and earlier lack the successor of shuffleManager.
        private void fetch(int from, int to) {
            ShuffleReader<Integer, V> reader = SparkEnv.get()
                    .shuffleManager()
                    .getReader(
                            shuffle,
                            from,
                            to,
                            partition,
                            partition + 1,
                            task,
                            task.taskMetrics().createTempShuffleReadMetrics());
            SortedMap<Integer, V> values = new TreeMap<>();
            SparkTypes.asJava(reader.read()).forEachRemaining(pair -> values.put(pair._1(), pair._2()));
            fetched.addAll(values.values());
        }
    }
}
