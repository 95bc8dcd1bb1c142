package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.cluster.CoarseGrainedSchedulerBackend;
import org.apache.spark.sql.SparkSession;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.SparkTypes;

/** One Spark application that several commands share, because starting its executors costs more than a tiny run. */
final class SharedApplication implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private final SparkSession session;
    private final SparkContext spark;

    /** Starts it with an executor on every worker. */
    SharedApplication(StandaloneCluster cluster, Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(cluster.sparkSettings());
        all.putAll(settings);
        spark = SparkSessions.open("tests", cluster.master(), all).sc();
        session = SparkSession.builder().sparkContext(spark).getOrCreate();
    }

    /** Waits until every lost or decommissioned executor has been replaced, and returns the ids of all. */
    List<String> awaitExecutors() throws InterruptedException {
        CoarseGrainedSchedulerBackend backend = (CoarseGrainedSchedulerBackend) spark.schedulerBackend();
        int wanted = spark.conf().getInt("spark.cores.max", 0);
        Instant deadline = Instant.now().plus(PATIENCE);
        while (true) {
            List<String> ids = SparkTypes.list(backend.getExecutorIds());
            // An executor's block manager registers after it. The driver has one too.
            int stores = spark.getExecutorMemoryStatus().size() - 1;
            if (ids.size() == wanted && stores == wanted && ids.stream().allMatch(backend::isExecutorActive)) {
                return ids;
            }
            assertThat(Instant.now()).as("executors %s", ids).isBefore(deadline);
            TimeUnit.MILLISECONDS.sleep(20);
        }
    }

    /**
     * Runs a command under a listener.
     *
     * @param scheduling settings for this command only, of those that Spark reads anew for each stage
     */
    Waggle.Outcome run(List<String> command, SparkListener listener, Map<String, String> scheduling) {
        List<String> arguments = new ArrayList<>(command);
        arguments.addAll(List.of("--master", spark.master()));
        SparkConf before = spark.getConf();
        scheduling.forEach(spark.conf()::set);
        spark.addSparkListener(listener);
        try {
            return Waggle.run(arguments.toArray(String[]::new));
        } finally {
            spark.removeSparkListener(listener);
            scheduling.keySet().forEach(spark.conf()::remove);
            List.of(before.getAll()).forEach(setting -> spark.conf().set(setting._1(), setting._2()));
        }
    }

    @Override
    public void close() {
        session.stop();
    }
}
