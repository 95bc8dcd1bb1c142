package org.waggle.driver.dataset.scan;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.warning.Log;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.executor.prompt.task.Table;

/**
 * A command's cluster, for reading data before a recipe is resolved.
 *
 * @param cluster returns the command's context, which it starts on first use
 * @param log receives the progress of long scans
 */
public record Scans(Supplier<JavaSparkContext> cluster, Log log) {
    /** Returns the scans of a session that is running. */
    public static Scans on(SparkSession session, Log log) {
        return new Scans(() -> JavaSparkContext.fromSparkContext(session.sparkContext()), log);
    }

    /** Runs a scan on a command's cluster or, if it has none, in {@link SparkSessions#withCatalogs a local session}. */
    public static <T> T detectingColumns(
            Optional<Scans> scans, SparkConf settings, String path, Function<SparkSession, T> scan) {
        return scans.isPresent()
                ? scans.get().detectingColumns(path, scan)
                : SparkSessions.withCatalogs(settings, scan);
    }

    /** Runs a scan that detects the columns of the data at a path, in the running session or a new one. */
    public <T> T detectingColumns(String path, Function<SparkSession, T> scan) {
        JavaSparkContext spark = SparkSessions.running()
                .map(running -> JavaSparkContext.fromSparkContext(running.sparkContext()))
                .orElseGet(cluster);
        SparkSession session = SparkSession.builder().getOrCreate();
        return ScanProgress.shown(
                spark, "detecting the columns of " + Table.described(path), log, () -> scan.apply(session));
    }
}
