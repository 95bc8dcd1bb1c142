package org.waggle.driver.spark;

import com.google.common.collect.Lists;
import java.io.Serializable;
import java.util.List;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Symptoms;

/**
 * Runs checks in Spark tasks. Some checks need software that only executors may have, such as an environment's
 * packages, and others read much data.
 */
public final class OnExecutor {
    private static final int MAX_TASKS = 1000;

    private OnExecutor() {}

    /** A check that returns what it found, such as lines of text or warnings. */
    @FunctionalInterface
    public interface Check<T> extends Serializable {
        /** Runs the check. */
        List<T> get();
    }

    private record Result<T>(List<T> found, @Nullable RunException failure) implements Serializable {
        List<T> orThrow() {
            if (failure != null) {
                throw failure;
            }
            return found;
        }
    }

    /**
     * Runs a check on an executor and returns what it found.
     *
     * @throws RunException if the check throws one; the check is not retried
     */
    public static <T extends Serializable> List<T> run(JavaSparkContext spark, Check<T> check) {
        // A tokenizer is too large for a task's closure.
        Broadcast<Check<T>> sent = Transfers.broadcast(spark, check);
        try {
            return Transfers.collect(spark.parallelize(List.of(0), 1).map(any -> result(sent.value())))
                    .get(0)
                    .orThrow();
        } finally {
            sent.destroy();
        }
    }

    /** Work on one input. */
    @FunctionalInterface
    public interface Work<I, T> extends Serializable {
        /** Returns the result for an input. */
        T apply(I input);
    }

    /**
     * Works on the inputs in parallel tasks, and returns the results in their order.
     *
     * @throws RunException that of the first input for which the work throws one; it is not retried
     */
    public static <I extends Serializable, T extends Serializable> List<T> forEach(
            JavaSparkContext spark, List<I> inputs, Work<I, T> work) {
        int size = inputs.size() / MAX_TASKS + 1;
        List<List<I>> tasks =
                Lists.partition(inputs, size).stream().map(List::copyOf).toList();
        List<Result<T>> results = Transfers.collect(Transfers.parallelize(spark, tasks)
                .map(task -> result(() -> task.stream().map(work::apply).toList())));
        return results.stream().flatMap(result -> result.orThrow().stream()).toList();
    }

    private static <T> Result<T> result(Check<T> check) {
        try {
            return new Result<>(List.copyOf(check.get()), null);
        } catch (RunException e) {
            // The causes may not be serializable, but the driver needs what they say of this machine.
            String symptoms = String.join("\n", Symptoms.of(e).toList());
            return new Result<>(List.of(), new RunException(e.kind(), e.marked(), new RuntimeException(symptoms)));
        }
    }
}
