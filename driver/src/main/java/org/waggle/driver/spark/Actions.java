package org.waggle.driver.spark;

import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaRDD;
import org.waggle.driver.spark.peer.ConnectionWatch;
import scala.collection.Iterator;
import scala.runtime.AbstractFunction2;

/**
 * Low-overhead RDD actions for the training loop. For each {@code count} or {@code collect}, Spark's closure cleaner
 * parses the bytecode of {@code RDD} and {@code SparkContext} again. These actions avoid that cost by passing functions
 * that are named classes, which the cleaner skips.
 */
public final class Actions {
    private Actions() {}

    /** Computes all partitions of an RDD, so that Spark carries out any pending caching and checkpointing. */
    public static <T> void compute(JavaRDD<T> values) {
        run(values, new Count<>());
    }

    /**
     * Returns the function's result for each partition, in order. The session's serializer must support the result
     * type.
     */
    @SuppressWarnings("unchecked") // The array holds the function's results, and does not escape.
    static <T, R> List<R> run(JavaRDD<T> values, PartitionFunction<T, R> function) {
        ConnectionWatch.start();
        return Arrays.asList((R[]) values.context().runJob(values.rdd(), function, SparkTypes.<R>anyTag()));
    }

    /** Computes the result of one partition. */
    abstract static class PartitionFunction<T, R> extends AbstractFunction2<TaskContext, Iterator<T>, R>
            implements Serializable {
        /** Runs on an executor before the task reads anything. A session that already runs accepts no plugin. */
        Object readResolve() {
            ConnectionWatch.start();
            return this;
        }
    }

    private static final class Count<T> extends PartitionFunction<T, Integer> {
        @Override
        public Integer apply(TaskContext task, Iterator<T> values) {
            int count = 0;
            for (; values.hasNext(); count++) {
                values.next();
            }
            return count;
        }
    }
}
