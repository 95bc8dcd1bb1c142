package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.integration.component.Assassin;
import org.waggle.integration.component.Assassin.Order;
import org.waggle.integration.component.Assassin.Victim;
import org.waggle.integration.component.SpeculationCount;

/**
 * Executors of a standalone cluster are killed by SIGKILL, or told to leave, or their tasks run twice, and the run ends
 * with the bits of one that nobody disturbed.
 */
@Tag("faults")
class ExecutorKillIT {
    private static final String FELL_BACK = "restoring the checkpoint after step ";

    @TempDir
    private static Path folder;

    private static @Nullable DisturbedRuns runs;
    private static @Nullable StandaloneCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        runs = DisturbedRuns.in(folder);
        cluster = StandaloneCluster.start(folder, 3);
    }

    @AfterAll
    static void stop() {
        Objects.requireNonNull(cluster).close();
    }

    /** In a stage's first task, or in another executor than that task's: then the gather finds a holder less. */
    static List<List<Order>> oneAfterTheOther() {
        return List.of(
                List.of(
                        new Order(1, "gradient", 0, Victim.OTHER),
                        new Order(2, "score", 0, Victim.RUNNER),
                        new Order(3, "checkpoint", 0, Victim.RUNNER),
                        new Order(5, "rollout", 0, Victim.OTHER)),
                List.of(
                        new Order(2, "gradient", 0, Victim.RUNNER),
                        new Order(4, "rollout", 0, Victim.RUNNER),
                        new Order(6, "update", 0, Victim.RUNNER)));
    }

    @ParameterizedTest
    @MethodSource("oneAfterTheOther")
    void oneInAnyStageCostsNoCheckpoint(List<Order> orders) throws IOException {
        Waggle.Outcome outcome = kill("killed-from-" + orders.get(0).step(), orders, List.of());

        assertThat(outcome.out()).doesNotContain(FELL_BACK);
    }

    @Test
    void allAtOnceCostTheStepsSinceTheCheckpoint() throws IOException {
        Waggle.Outcome outcome = kill("all", List.of(new Order(6, "update", 0, Victim.ALL)), List.of());

        assertThat(outcome.out())
                .contains(FELL_BACK + "4: 1 finished step and the current one are repeated (attempt 1 of 3 for")
                .contains("resuming after step 4 of 7 steps");
    }

    /** The long locality wait ensures that the victim holds the shard that it updates. */
    @Test
    void withOneReplicaOneCostsTheStepsSinceTheCheckpoint() throws IOException {
        Waggle.Outcome outcome = kill(
                "one-replica",
                List.of(new Order(3, "update", 0, Victim.RUNNER)),
                List.of("--set", "engine.state-replicas=1", "--conf", "spark.locality.wait.process=10s"));

        assertThat(outcome.out()).contains(FELL_BACK);
    }

    @Test
    void oneDuringOverlappedSamplingCostsNoCheckpoint() throws IOException {
        VllmRuns served = VllmRuns.in(folder);
        Path killed = folder.resolve("overlapped.killed");
        try (MockVllm server = new MockVllm(VllmRuns.MODEL)) {
            String stale = VllmRuns.stale(server);
            RunFiles expected = served.trained("served", stale);
            List<String> command = new ArrayList<>(served.command("overlapped", stale));
            command.addAll(Objects.requireNonNull(cluster).settings());
            command.addAll(Assassin.options(killed, List.of(new Order(3, "rollout", 0, Victim.RUNNER))));

            Waggle.Outcome outcome = Waggle.run(command.toArray(String[]::new));

            assertThat(outcome.code()).as(outcome.err()).isZero();
            assertThat(outcome.out()).doesNotContain(FELL_BACK);
            assertThat(Files.readString(killed)).endsWith(" 1\n");
            served.assertSameResult("overlapped", expected);
        }
    }

    @Test
    void oneOfTwoThatTrainAFlowModelCostsNoCheckpoint() throws IOException {
        String recipe = Waggle.recipe(folder, "digits.yaml", "", "");
        RunFiles expected = Waggle.trained(recipe, folder.resolve("digits"));
        RunFiles run = new RunFiles(folder.resolve("digits-killed"));
        Path killed = folder.resolve("digits.killed");
        List<String> command =
                new ArrayList<>(List.of("train", recipe, "--run", run.root().toString()));
        command.addAll(Objects.requireNonNull(cluster).settings(2));
        command.addAll(Assassin.options(killed, List.of(new Order(3, "gradient", 0, Victim.RUNNER))));

        Waggle.Outcome outcome = Waggle.run(command.toArray(String[]::new));

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(outcome.out()).doesNotContain(FELL_BACK);
        assertThat(Files.readString(killed)).endsWith(" 1\n");
        assertThat(run.denoiser(4)).isEqualTo(expected.denoiser(4));
        assertThat(run.rollouts()).isEqualTo(expected.rollouts());
    }

    /** By the signal that machines send which are to be taken away. */
    @ParameterizedTest
    @CsvSource({"2, gradient", "5, update"})
    void oneThatIsDecommissionedCostsNoCheckpoint(int step, String stage) throws IOException {
        Waggle.Outcome outcome = kill(
                "decommissioned-" + stage,
                List.of(new Order(step, stage, 0, Victim.RUNNER, "PWR")),
                List.of(
                        "--conf",
                        "spark.decommission.enabled=true",
                        "--conf",
                        "spark.storage.decommission.enabled=true",
                        "--conf",
                        "spark.storage.decommission.rddBlocks.enabled=true",
                        "--conf",
                        "spark.storage.decommission.shuffleBlocks.enabled=true"));

        assertThat(outcome.out()).doesNotContain(FELL_BACK);
    }

    @Test
    void tasksThatRunTwiceChangeNothing() throws IOException {
        SpeculationCount.reset();
        List<String> options = new ArrayList<>(Objects.requireNonNull(cluster).settings());
        options.addAll(SpeculationCount.options());

        Waggle.Outcome outcome = Objects.requireNonNull(runs).train("speculative", options);

        assertThat(SpeculationCount.tasks()).isPositive();
        assertThat(outcome.out()).doesNotContain(FELL_BACK);
    }

    private static Waggle.Outcome kill(String name, List<Order> orders, List<String> more) throws IOException {
        Path killed = folder.resolve(name + ".killed");
        List<String> options = new ArrayList<>(Objects.requireNonNull(cluster).settings());
        options.addAll(Assassin.options(killed, orders));
        options.addAll(more);

        Waggle.Outcome outcome = Objects.requireNonNull(runs).train(name, options);

        assertThat(Files.readAllLines(killed))
                .hasSameSizeAs(orders)
                .allSatisfy(line -> assertThat(line).doesNotEndWith(" 0"));
        return outcome;
    }
}
