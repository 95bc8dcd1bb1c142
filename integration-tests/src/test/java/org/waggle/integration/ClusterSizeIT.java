package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.failure.RunException;
import org.waggle.driver.spark.RunningCluster;
import org.waggle.driver.spark.SparkSessions;

/** Runs on a standalone master, whose settings state neither the number of executors nor their cores. */
@Tag("faults")
class ClusterSizeIT {
    private static final int WORKERS = 3;
    private static final int LAST = 2;
    private static final String AUTOMATIC_ENGINE = "--set=engine={precision: float32}";

    @TempDir
    private static Path folder;

    private static StandaloneCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = StandaloneCluster.start(folder, WORKERS, 2);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aNewRunFollowsTheExecutorsAndKeepsItsBitsOnAnotherCluster() throws IOException {
        RunFiles run = new RunFiles(folder.resolve("run"));
        // A standalone master ignores this setting.
        try (JavaSparkContext spark = open(Map.of("spark.executor.instances", "1"))) {
            SparkSession.builder().sparkContext(spark.sc()).getOrCreate();
            new RunningCluster(spark, line -> {}).await(WORKERS, "all workers");

            Waggle.Outcome first = train(cluster.master(), run, AUTOMATIC_ENGINE);
            Waggle.Outcome narrow = train(
                    cluster.master(),
                    new RunFiles(folder.resolve("narrow")),
                    "--set=engine={lanes: 2, rollout-lanes: 2, precision: float32}",
                    "--strict");

            assertThat(first.code()).as(first.err()).isZero();
            assertThat(first.out())
                    .contains("3 lanes for gradients and 3 for rollouts, on 3 executors")
                    .doesNotContain("the lanes use only");
            assertThat(run.root().resolve("recipe.yaml"))
                    .content()
                    .contains("  lanes: 3\n", "  rollout-lanes: 3\n", "  threads-per-lane: 2\n", "  shards: 3\n");
            assertThat(narrow.code()).isEqualTo(2);
            assertThat(narrow.err()).contains("the lanes use only 2 of 3 executors", "idle-executors");
        }
        byte[] expected = run.model(LAST);
        run.deleteCheckpoint(LAST);
        // A run that Python started has no such file, so its recipe is resolved again.
        Files.delete(run.root().resolve("given.yaml"));

        Waggle.Outcome resumed = train("local[1]", run, AUTOMATIC_ENGINE, "--conf=spark.ui.enabled=false");

        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(resumed.out()).contains("resuming after step 1 of 2 steps");
        assertThat(run.model(LAST)).isEqualTo(expected);
    }

    @Test
    void aWaitMakesDynamicAllocationStartExecutorsAndThenFreesThem() {
        Map<String, String> dynamic = Map.of(
                "spark.dynamicAllocation.enabled", "true",
                "spark.dynamicAllocation.maxExecutors", "2",
                "spark.executor.cores", "2");
        try (JavaSparkContext spark = open(dynamic)) {
            assertThat(new RunningCluster(spark, line -> {}).await(2, "two executors"))
                    .isEqualTo(2);
            assertThat(spark.parallelize(List.of(1, 2, 3, 4), 4).count()).isEqualTo(4);
        }
    }

    @Test
    void executorsThatNoWorkerCanHoldEndTheWaitWithOneMessage() {
        try (JavaSparkContext spark =
                open(Map.of("spark.executor.memory", "64g", "spark.waggle.executorTimeout", "1s"))) {
            assertThatThrownBy(new RunningCluster(spark, line -> {})::size)
                    .isInstanceOf(RunException.class)
                    .hasMessageStartingWith("Cannot continue: no executor registered within 1 s (check that");
        }
    }

    private static JavaSparkContext open(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(cluster.sparkSettings());
        all.keySet().removeAll(List.of("spark.cores.max", "spark.executor.cores"));
        all.put("spark.waggle.executorTimeout", "5min");
        all.putAll(settings);
        return SparkSessions.open("tests", cluster.master(), all);
    }

    private static Waggle.Outcome train(String master, RunFiles run, String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of("train", Waggle.tiny(folder), "--resume=auto"));
        command.addAll(List.of("--run=" + run.root(), "--master", master));
        command.addAll(List.of("--set=phases.warm-up.steps=1", "--set=phases.grpo.steps=1"));
        command.addAll(List.of(options));
        return Waggle.run(command.toArray(String[]::new));
    }
}
