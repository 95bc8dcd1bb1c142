package org.waggle.driver.spark;

import java.io.Serializable;
import java.util.List;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.RunException;

/**
 * Runs a check in one Spark task. Some checks need software that only executors may have, such as an environment's
 * packages.
 */
public final class OnExecutor {
    private OnExecutor() {}

    /** A check that returns what it found, such as lines of text or warnings. */
    @FunctionalInterface
    public interface Check<T> extends Serializable {
        /** Runs the check. */
        List<T> get();
    }

    private record Result<T>(List<T> found, @Nullable RunException failure) implements Serializable {}

    /**
     * Runs a check on an executor and returns what it found.
     *
     * @throws RunException if the check throws one; the check is not retried
     */
    public static <T extends Serializable> List<T> run(JavaSparkContext spark, Check<T> check) {
        // A tokenizer is too large for a task's closure.
        Broadcast<Check<T>> sent = Transfers.broadcast(spark, check);
        try {
            Result<T> result = Transfers.collect(
                            spark.parallelize(List.of(0), 1).map(any -> result(sent.value())))
                    .get(0);
            if (result.failure() != null) {
                throw result.failure();
            }
            return result.found();
        } finally {
            sent.destroy();
        }
    }

    private static <T> Result<T> result(Check<T> check) {
        try {
            return new Result<>(List.copyOf(check.get()), null);
        } catch (RunException e) {
            return new Result<>(List.of(), new RunException(e.kind(), String.valueOf(e.getMessage())));
        }
    }
}
