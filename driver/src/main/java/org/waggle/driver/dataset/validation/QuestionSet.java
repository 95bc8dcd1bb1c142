package org.waggle.driver.dataset.validation;

import java.io.Serializable;
import java.util.Arrays;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.Dataset;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.format.Fingerprint;
import org.waggle.driver.spark.Transfers;

/**
 * Some rows that {@link Questions#shared} has found, which any task can look up.
 *
 * @param sorted the {@link #key} of each
 */
public record QuestionSet(Broadcast<double[]> sorted) implements Serializable {
    /** A problem's id hashes all that it asks, and stays the same when it is truncated. */
    static double key(Problem problem) {
        return Fingerprint.of(problem.id()).share();
    }

    /** Collects some {@link #key keys} on the driver. */
    static QuestionSet of(JavaSparkContext spark, Dataset<Double> keys) {
        return new QuestionSet(Transfers.broadcast(
                spark,
                keys.collectAsList().stream()
                        .mapToDouble(Double::doubleValue)
                        .sorted()
                        .toArray()));
    }

    /** Returns whether a problem is in the set. */
    public boolean contains(Problem problem) {
        return Arrays.binarySearch(sorted.value(), key(problem)) >= 0;
    }
}
