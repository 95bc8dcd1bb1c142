package org.waggle.driver.cli.hardware;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.spark.api.java.JavaSparkContext;

/** Spark's {@code local-cluster} master, whose executors are child processes of the driver. */
final class LocalCluster {

    private static final int EXIT_SECONDS = 10;

    private LocalCluster() {}

    /**
     * Closes a {@code local-cluster} context without Spark's stack traces; does nothing on other masters. Spark stops a
     * worker without waiting for its executors or its cleanup thread, and prints a trace if one ends at that moment.
     */
    static void closeQuietly(JavaSparkContext spark) {
        if (!spark.master().startsWith("local-cluster")
                || spark.getConf().getBoolean("spark.dynamicAllocation.enabled", false)) {
            return;
        }
        stopExecutors(spark);
        PrintStream err = System.err;
        // The cleanup thread's trace bypasses the log.
        System.setErr(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
        try {
            spark.close();
            for (Thread thread : Thread.getAllStackTraces().keySet()) {
                if (thread.getName().equals("worker-cleanup-thread")) {
                    TimeUnit.SECONDS.timedJoin(thread, EXIT_SECONDS);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            System.setErr(err);
        }
    }

    private static void stopExecutors(JavaSparkContext spark) {
        List<ProcessHandle> executors = ProcessHandle.current().children().toList();
        // The master and the block manager warn about every executor that leaves.
        spark.setLogLevel("OFF");
        spark.sc().killExecutors(spark.sc().getExecutorIds());
        executors.forEach(executor -> executor.onExit()
                .completeOnTimeout(executor, EXIT_SECONDS, TimeUnit.SECONDS)
                .join());
    }
}
