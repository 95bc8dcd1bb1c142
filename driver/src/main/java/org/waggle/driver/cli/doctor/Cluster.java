package org.waggle.driver.cli.doctor;

import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.driver.spark.ConfiguredCluster;
import org.waggle.driver.spark.EveryExecutor.Answer;

/**
 * The facts that {@code doctor} collected about a cluster.
 *
 * @param isLocal whether Spark runs in local mode
 * @param driver the driver's report
 * @param executors each executor's report
 * @param span the driver's clock just before and just after querying the executors
 * @param left the number of test files that the driver sees in the folder to which each JVM should have written one
 * @param leaseWeakness why the lease may not exclude a second driver in that folder
 * @param need the recipe's memory estimate, if a recipe was given
 */
record Cluster(
        SparkConf conf,
        boolean isLocal,
        Machine driver,
        List<Answer<Machine>> executors,
        Span span,
        int left,
        Optional<String> leaseWeakness,
        Optional<RunMemory> need) {
    /** An interval on the driver's clock, in epoch milliseconds. */
    record Span(long from, long to) {
        /** Returns the minimum skew, in milliseconds, of another clock that was read during this interval. */
        long off(long other) {
            return Math.max(0, Math.max(from - other, other - to));
        }
    }

    /** Returns the number of executors that a run would have, including those that have yet to start. */
    int plannedExecutors() {
        int stated = ConfiguredCluster.statesExecutors(conf)
                ? ConfiguredCluster.of(conf).executors()
                : 1;
        return Math.max(stated, executors.size());
    }

    /** Applies a check to each executor's name and diagnostics, and returns the findings. */
    List<Finding> each(BiFunction<String, Machine, Finding> examined) {
        return executors.stream()
                .map(answer -> examined.apply(answer.displayName(), answer.value()))
                .toList();
    }

    /** Returns a finding for the driver and each executor, or just one in local mode. */
    List<Finding> everywhere(BiFunction<String, Machine, Finding> examined) {
        Stream<Finding> here = isLocal ? Stream.of() : Stream.of(examined.apply("driver", driver));
        return Stream.concat(here, each(examined).stream()).toList();
    }
}
