package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.integration.component.ExecutorKiller;
import org.waggle.integration.component.ExecutorKiller.Order;
import org.waggle.integration.component.ExecutorKiller.Victim;
import org.waggle.integration.component.SpeculationCount;

/**
 * Executors of a standalone cluster are killed by SIGKILL, or told to leave, or their tasks run twice, and the run ends
 * with the bits of one that nobody disturbed.
 */
@Tag("faults")
class ExecutorKillIT {
    private static final String FELL_BACK = "restoring the checkpoint after step ";

    /** The long wait ensures that whoever updates a shard also holds it. */
    private static final Map<String, String> AT_THE_HOLDER = Map.of("spark.locality.wait.process", "3s");

    @TempDir
    private static Path folder;

    private static DisturbedRuns runs;
    private static VllmRuns served;
    private static MockVllm server;
    private static String flowRecipe;
    private static String qloraRecipe;
    private static StandaloneCluster cluster;
    private static SharedApplication application;

    /** The undisturbed runs come first, because a JVM can have only one Spark context. */
    @BeforeAll
    static void start() throws Exception {
        SparkSession local = SharedSpark.session();
        try (local) {
            runs = DisturbedRuns.withOneEpoch(folder);
            served = VllmRuns.in(folder);
            server = new MockVllm(VllmRuns.MODEL);
            served.trained("served", VllmRuns.stale(server));
            flowRecipe = Waggle.recipe(folder, "digits.yaml", "", "");
            Waggle.trained(flowRecipe, folder.resolve("digits"));
            Path base = runs.expected().checkpoint(DisturbedRuns.LAST).resolve("policy");
            qloraRecipe = Waggle.recipe(folder, "tiny-lora.yaml", "BASE", base + "\n    quantization: nf4");
            Waggle.trained(qloraRecipe, folder.resolve("qlora"));
        }
        cluster = StandaloneCluster.start(folder, 3);
        Map<String, String> settings = new HashMap<>(StandaloneCluster.MIGRATION);
        settings.putAll(SpeculationCount.IDLE);
        application = new SharedApplication(cluster, settings);
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable started : Arrays.asList(application, cluster, server)) {
            if (started != null) {
                started.close();
            }
        }
    }

    /** At most two kills a run, so that none depends on how soon a replacement starts. */
    static List<List<Order>> oneAfterTheOther() {
        return List.of(
                List.of(new Order(1, "gradient", 0, Victim.OTHER), new Order(4, "score", 0, Victim.RUNNER)),
                List.of(new Order(3, "checkpoint", 0, Victim.RUNNER), new Order(5, "rollout", 0, Victim.OTHER)),
                List.of(new Order(6, "update", 0, Victim.RUNNER)));
    }

    @ParameterizedTest
    @MethodSource("oneAfterTheOther")
    @Tag("slice")
    void oneInAnyStageCostsNoCheckpoint(List<Order> orders) throws Exception {
        String out = train("killed-from-" + orders.get(0).step(), "auto", orders, Map.of());

        assertThat(out)
                .contains("state replicas: 2 (auto: the second costs only")
                .doesNotContain(FELL_BACK);
    }

    @Test
    void allAtOnceCostTheStepsSinceTheCheckpoint() throws Exception {
        String out = train("all", "auto", List.of(new Order(6, "update", 0, Victim.ALL)), Map.of());

        assertThat(out)
                .contains(FELL_BACK + "4: 1 finished step and the current one are repeated (attempt 1 of 3 for")
                .contains("resuming after step 4 of 7 steps")
                .contains("state replicas: 2 (auto: an executor was lost in the last hour)");
    }

    @Test
    void withOneReplicaOneCostsTheStepsSinceTheCheckpoint() throws Exception {
        String out = train("one-replica", "1", List.of(new Order(3, "update", 0, Victim.RUNNER)), AT_THE_HOLDER);

        assertThat(out).contains("state replicas: 1 (engine.state-replicas)", FELL_BACK);
    }

    @Test
    void oneDuringOverlappedSamplingCostsNoCheckpoint() throws Exception {
        List<String> command = served.command("overlapped", VllmRuns.stale(server));

        Waggle.Outcome outcome = kill(command, List.of(new Order(3, "rollout", 0, Victim.RUNNER)), Map.of());

        assertThat(outcome.out()).doesNotContain(FELL_BACK);
        served.assertSameResult("overlapped", served.run("served"));
    }

    @Test
    void oneThatTrainsAFlowModelCostsNoCheckpoint() throws Exception {
        RunFiles run = runs.run("digits-killed");
        List<String> command =
                List.of("train", flowRecipe, "--run", run.root().toString(), "--set=engine.state-replicas=2");

        Waggle.Outcome outcome = kill(command, List.of(new Order(3, "gradient", 0, Victim.RUNNER)), Map.of());

        assertThat(outcome.out()).doesNotContain(FELL_BACK);
        assertThat(run.denoiser(4)).isEqualTo(runs.run("digits").denoiser(4));
        assertThat(run.rollouts()).isEqualTo(runs.run("digits").rollouts());
    }

    /** A new executor quantizes the base again. */
    @Test
    void oneThatTrainsWithQloraCostsNoCheckpoint() throws Exception {
        RunFiles run = runs.run("qlora-killed");
        RunFiles expected = runs.run("qlora");
        List<String> command =
                List.of("train", qloraRecipe, "--run", run.root().toString(), "--set=engine.state-replicas=2");
        List<Order> orders =
                List.of(new Order(2, "gradient", 0, Victim.RUNNER), new Order(4, "rollout", 0, Victim.RUNNER));
        assertThat(kill(command, orders, Map.of()).out()).doesNotContain(FELL_BACK);
        assertThat(run.adapter(5).resolveSibling("waggle_quantization.txt")).hasContent("nf4");
        assertThat(run.adapter(5)).hasSameBinaryContentAs(expected.adapter(5));
        assertThat(run.ledger()).isEqualTo(expected.ledger());
        assertThat(run.rollouts()).isEqualTo(expected.rollouts());
    }

    /** By the signal that machines send which are to be taken away. */
    @ParameterizedTest
    @CsvSource({"2, gradient, 2", "4, update, 1"})
    void oneThatIsDecommissionedCostsNoCheckpoint(int step, String stage, String replicas) throws Exception {
        List<Order> orders = List.of(new Order(step, stage, 0, Victim.RUNNER, "PWR"));

        assertThat(train("decommissioned-" + stage, replicas, orders, AT_THE_HOLDER))
                .doesNotContain(FELL_BACK);
    }

    @Test
    void tasksThatRunTwiceChangeNothing() throws Exception {
        SpeculationCount count = new SpeculationCount();
        application.awaitExecutors();

        Waggle.Outcome outcome =
                application.run(List.of(runs.command("speculative", List.of())), count, SpeculationCount.EAGER);

        assertThat(runs.unharmed("speculative", outcome).out()).doesNotContain(FELL_BACK);
        assertThat(count.tasks()).isPositive();
    }

    /** Returns the output of a run of the tiny recipe, which must end like the undisturbed one. */
    private static String train(String name, String replicas, List<Order> orders, Map<String, String> scheduling)
            throws Exception {
        List<String> command = List.of(runs.command(name, List.of("--set=engine.state-replicas=" + replicas)));
        return runs.unharmed(name, kill(command, orders, scheduling)).out();
    }

    private static Waggle.Outcome kill(List<String> command, List<Order> orders, Map<String, String> scheduling)
            throws Exception {
        Path killed = Files.createTempFile(folder, "killed", ".txt");
        ExecutorKiller assassin = new ExecutorKiller(killed, orders, application.awaitExecutors());

        Waggle.Outcome outcome = application.run(command, assassin, scheduling);

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(Files.readAllLines(killed))
                .hasSameSizeAs(orders)
                .allSatisfy(line -> assertThat(line).doesNotEndWith(" 0"));
        return outcome;
    }
}
