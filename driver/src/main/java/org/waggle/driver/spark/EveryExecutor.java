package org.waggle.driver.spark;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import java.io.Serializable;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkEnv;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.resource.ResourceProfile;
import org.apache.spark.resource.ResourceProfileBuilder;
import org.apache.spark.resource.TaskResourceRequests;
import org.apache.spark.storage.BlockManagerId;
import org.waggle.driver.spark.peer.Peers;
import scala.Tuple2;
import scala.reflect.ClassTag;

/** Runs a function on every executor. Spark itself offers only tasks, which may run anywhere. */
public final class EveryExecutor {
    private static final int MIN_ROUNDS = 3;

    /** How long a busy executor is retried. It may still be ending a task that a speculative copy has overtaken. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final Duration PAUSE = Duration.ofMillis(100);

    private EveryExecutor() {}

    /** A function to run on an executor. */
    @FunctionalInterface
    public interface Question<R> extends Serializable {
        /**
         * Computes the result inside a task.
         *
         * @return a serializable value for the driver
         */
        R answer();
    }

    /**
     * One executor's result.
     *
     * @param executor Spark's executor ID: a number, or {@code driver} in local mode
     * @param host the executor's host
     */
    public record Answer<R>(String executor, String host, R value) implements Serializable {
        /** Returns the executor's display name. */
        public String displayName() {
            return displayNameOf(executor, host);
        }
    }

    /** Returns the name by which messages refer to the executor that runs this code. */
    public static String displayName() {
        BlockManagerId here = SparkEnv.get().blockManager().blockManagerId();
        return displayNameOf(here.executorId(), here.host());
    }

    /** Returns the display names of the registered executors. */
    public static List<String> displayNames(JavaSparkContext spark) {
        return present(spark).stream()
                .map(id -> displayNameOf(id.executorId(), id.host()))
                .toList();
    }

    /** Returns the registered executors as preferred locations of tasks, sorted by ID. */
    static List<String> locations(JavaSparkContext spark) {
        return present(spark).stream()
                .map(id -> location(id.executorId(), id.host()))
                .toList();
    }

    private static String location(String executor, String host) {
        return "executor_%s_%s".formatted(host, executor);
    }

    /** Returns the largest number of registered executors that share a host. */
    public static long mostOnOneHost(JavaSparkContext spark) {
        return present(spark).stream().collect(groupingBy(BlockManagerId::host, counting())).values().stream()
                .reduce(0L, Math::max);
    }

    private static String displayNameOf(String executor, String host) {
        return executor.equals("driver") ? "driver" : "executor %s (%s)".formatted(executor, host);
    }

    /**
     * Runs the function once on each executor.
     *
     * @return the results, sorted by executor ID; executors that stayed busy throughout are missing
     */
    public static <R> List<Answer<R>> runOnEach(JavaSparkContext spark, Question<R> question) {
        return runOnEach(spark, question, Optional.empty());
    }

    /**
     * Like {@link #runOnEach}, in tasks that reserve all GPUs of their executor. Under dynamic allocation they take the
     * usual number, since Spark would start other executors for them.
     */
    public static <R> List<Answer<R>> runWithAllGpus(JavaSparkContext spark, Question<R> question) {
        SparkConf conf = spark.getConf();
        if (TaskGpus.each(conf) <= 1 || spark.isLocal() || conf.getBoolean("spark.dynamicAllocation.enabled", false)) {
            return runOnEach(spark, question);
        }
        TaskResourceRequests task = new TaskResourceRequests()
                .cpus(conf.getInt("spark.task.cpus", 1))
                .resource("gpu", TaskGpus.each(conf));
        return runOnEach(
                spark,
                question,
                Optional.of(new ResourceProfileBuilder().require(task).build()));
    }

    private static <R> List<Answer<R>> runOnEach(
            JavaSparkContext spark, Question<R> question, Optional<ResourceProfile> profile) {
        // A session's first job waits for its executors to register.
        spark.parallelize(List.of(0), 1).count();
        Map<String, Answer<R>> answers = new TreeMap<>();
        long start = System.nanoTime();
        for (int round = 0; round < MIN_ROUNDS || System.nanoTime() - start < PATIENCE.toNanos(); round++) {
            List<BlockManagerId> missing = present(spark).stream()
                    .filter(id -> !answers.containsKey(id.executorId()))
                    .toList();
            if (missing.isEmpty()) {
                break;
            }
            if (round > 0) {
                LockSupport.parkNanos(PAUSE.toNanos());
            }
            runOn(missing, spark, question, profile).forEach(answer -> answers.put(answer.executor(), answer));
        }
        return List.copyOf(answers.values());
    }

    /**
     * Runs the function on the given executors, in one job each. Within a single job, Spark would move the slowest task
     * to another executor.
     */
    private static <R> List<Answer<R>> runOn(
            List<BlockManagerId> executors,
            JavaSparkContext spark,
            Question<R> question,
            Optional<ResourceProfile> profile) {
        return Transfers.collectEach(executors.stream()
                .map(id -> answerOf(spark, question, id.executorId(), id.host()))
                .map(work -> profile.map(it -> StageProfiles.require(work, it)).orElse(work))
                .toList());
    }

    /** Returns an RDD with the function's result on one executor. It is empty if Spark runs its task elsewhere. */
    private static <R> JavaRDD<Answer<R>> answerOf(
            JavaSparkContext spark, Question<R> question, String executor, String host) {
        List<String> location = List.of(location(executor, host));
        ClassTag<Integer> tag = SparkTypes.anyTag();
        return spark.sc()
                .makeRDD(SparkTypes.seq(location, any -> new Tuple2<>(0, SparkTypes.seq(location))), tag)
                .toJavaRDD()
                .filter(any -> SparkEnv.get().executorId().equals(executor))
                .map(any -> {
                    // A run asks its executors before it sends them any code.
                    LocalDisk.keepPrivate(SparkEnv.get());
                    return new Answer<>(executor, host, question.answer());
                });
    }

    /** Returns the registered executors; in local mode, the driver itself. */
    private static List<BlockManagerId> present(JavaSparkContext spark) {
        return Peers.now(SparkEnv.get()).members().stream()
                .filter(id -> !id.isDriver() || spark.isLocal())
                .sorted(Comparator.comparing(BlockManagerId::executorId))
                .toList();
    }
}
