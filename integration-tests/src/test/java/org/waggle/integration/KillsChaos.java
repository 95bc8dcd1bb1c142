package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.integration.component.ExecutorKiller;
import org.waggle.integration.component.ExecutorKiller.Order;
import org.waggle.integration.component.ExecutorKiller.Victim;
import org.waggle.integration.component.Faults;

/** Executors and drivers are killed by SIGKILL at moments that a seed chooses; see {@link ChaosLog}. */
class KillsChaos {
    private static final int WARM_UP = 3;
    private static final int STEPS = Integer.getInteger("waggle.chaos.steps", 63);
    private static final int KILLS_OF_EXECUTORS = Integer.getInteger("waggle.chaos.kills", 11);
    private static final int KILLS_OF_DRIVERS = 6;
    private static final int DELAY_MILLIS = 40;
    private static final int WORKERS = 3;

    /** Names of stages; a gather is the beginning of a rollout, of which another executor holds the weights. */
    private static final List<String> STAGES =
            List.of("rollout", "score", "gradient", "update", "gather", "checkpoint");

    /** Many short steps, each with all stages. */
    private static final List<String> LONG = List.of(
            "--set",
            "phases.grpo.steps=" + (STEPS - WARM_UP),
            "--set",
            "phases.grpo.epochs=1",
            "--set",
            "phases.grpo.mini-batches=1",
            "--set",
            "phases.grpo.evaluate-every=0");

    @TempDir
    private static Path folder;

    private static String recipe = "";
    private static RunFiles expected = new RunFiles(Path.of(""));

    @BeforeAll
    static void undisturbed() throws IOException {
        recipe = Waggle.tiny(folder);
        expected = new RunFiles(folder.resolve("expected"));
        Waggle.Outcome outcome = Waggle.spark("local[2]", command(expected, List.of()));
        assertThat(outcome.code()).as(outcome.err()).isZero();
    }

    @Test
    void runsOutliveTheirExecutors() throws Exception {
        try (StandaloneCluster cluster =
                        StandaloneCluster.start(Files.createDirectory(folder.resolve("executors")), WORKERS);
                SharedApplication application = new SharedApplication(cluster, Map.of())) {
            for (String replicas : List.of("1", "auto", "2")) {
                ChaosLog log = ChaosLog.of("executor, state-replicas " + replicas);
                for (int seed : log.seeds()) {
                    executors(log, seed, application, replicas);
                }
            }
        }
    }

    private void executors(ChaosLog log, int seed, SharedApplication application, String replicas) throws Exception {
        Path own = Files.createDirectory(folder.resolve("executors-%s-%d".formatted(replicas, seed)));
        RunFiles run = new RunFiles(own.resolve("run"));
        Path killed = own.resolve("killed");
        List<String> more = new ArrayList<>();
        more.add("--set=engine.state-replicas=" + replicas);
        if (replicas.equals("1")) {
            // Only recovery checkpoints can then save its progress.
            more.add("--set=checkpoints.every=" + STEPS);
        }
        ExecutorKiller assassin = new ExecutorKiller(killed, orders(seed, replicas), application.awaitExecutors());
        long start = System.nanoTime();
        Waggle.Outcome outcome = application.run(List.of(command(run, more)), assassin, Map.of());
        note(log, seed, run, new Ended(outcome, struck(killed), start));
    }

    private static List<Order> orders(int seed, String replicas) {
        // With one replica, four kills within the same step end a run by design.
        int stepsApart = replicas.equals("1") ? (STEPS - WARM_UP) / KILLS_OF_EXECUTORS : 0;
        SplittableRandom random = new SplittableRandom(seed);
        List<Order> orders = new ArrayList<>();
        for (int kill = 0; kill < KILLS_OF_EXECUTORS; kill++) {
            String stage = STAGES.get((kill + seed) % STAGES.size());
            boolean gather = stage.equals("gather");
            orders.add(new Order(
                    WARM_UP + 1 + kill * stepsApart,
                    gather ? "rollout" : stage,
                    random.nextInt(gather ? 1 : DELAY_MILLIS),
                    gather ? Victim.OTHER : Victim.RUNNER));
        }
        return orders;
    }

    private static String struck(Path killed) throws IOException {
        Map<String, Long> counts = Files.readAllLines(killed).stream()
                .filter(line -> !line.endsWith(" 0"))
                .map(line -> line.contains(":OTHER:") ? "gather" : line.split(":")[1])
                .collect(Collectors.groupingBy(stage -> stage, TreeMap::new, Collectors.counting()));
        return counts.toString();
    }

    /** While one lane waits, the other executors fall idle, and Spark removes them although they hold state. */
    @Test
    void scalingDownRepeatsNoStepWithOneReplica() throws Exception {
        RunFiles run = new RunFiles(folder.resolve("run"));
        Faults.plant(folder, "gradient-5", Faults.Kind.WAIT);
        long start = System.nanoTime();
        try (StandaloneCluster cluster = StandaloneCluster.start(folder, WORKERS);
                WaggleProcess process = WaggleProcess.of(folder, command(run, dynamicAllocation(cluster)))) {
            process.await(
                    () -> Files.exists(Faults.paused(folder, "gradient-5")), Duration.ofMinutes(10), DELAY_MILLIS);
            long before = cluster.executors();
            process.await(() -> cluster.migratingExecutors() == before - 1, Duration.ofMinutes(3), 1000);
            // They leave once the step frees its batches: the only remaining peer already has a replica of those.
            Faults.plant(folder, "gradient-7", Faults.Kind.WAIT);
            Faults.release(folder, "gradient-5");
            process.await(() -> cluster.executors() == 1);
            Faults.release(folder, "gradient-7");
            Waggle.Outcome outcome = process.outcome();

            note(ChaosLog.of("scale-down"), 1, run, new Ended(outcome, "{idle=%d}".formatted(before - 1), start));
            assertThat(before).isGreaterThan(1);
            assertThat(outcome.out()).doesNotContain("restoring the checkpoint");
        }
    }

    private List<String> dynamicAllocation(StandaloneCluster cluster) {
        List<String> options = new ArrayList<>(cluster.settings());
        options.addAll(ChildJvms.ofExecutors("-D%s=%s".formatted(Faults.FOLDER, folder)));
        options.add("--set=engine.state-replicas=1");
        options.add("--set=engine.component-timeout-seconds=600");
        StandaloneCluster.MIGRATION.forEach((key, value) -> options.add("--conf=" + key + "=" + value));
        List.of(
                        "enabled=true",
                        "shuffleTracking.enabled=false",
                        "initialExecutors=" + WORKERS,
                        "schedulerBacklogTimeout=1h",
                        "executorIdleTimeout=60s",
                        "cachedExecutorIdleTimeout=60s")
                .forEach(setting -> options.add("--conf=spark.dynamicAllocation." + setting));
        return options;
    }

    @Test
    void runsOutliveTheirDrivers() throws Exception {
        ChaosLog log = ChaosLog.of("driver");
        for (int seed : log.seeds()) {
            Path own = Files.createDirectories(folder.resolve("drivers-" + seed));
            try (StandaloneCluster cluster = StandaloneCluster.start(own, WORKERS)) {
                drivers(log, seed, cluster, own);
            }
        }
    }

    private void drivers(ChaosLog log, int seed, StandaloneCluster cluster, Path own) throws Exception {
        RunFiles run = new RunFiles(own.resolve("run"));
        List<String> more = new ArrayList<>(List.of("--resume", "auto"));
        more.addAll(cluster.settings());
        String[] command = command(run, more);
        SplittableRandom random = new SplittableRandom(seed);
        long start = System.nanoTime();
        for (int kill = 0; kill < KILLS_OF_DRIVERS; kill++) {
            int step = WARM_UP + kill * (STEPS - WARM_UP) / KILLS_OF_DRIVERS;
            killDriver(own, command, () -> run.steps().contains(step), random.nextInt(DELAY_MILLIS * DELAY_MILLIS));
        }
        Waggle.Outcome outcome = Waggle.run(command);
        note(log, seed, run, new Ended(outcome, "{driver=%d}".formatted(KILLS_OF_DRIVERS), start));
    }

    private static void killDriver(Path own, String[] command, BooleanSupplier when, int millis) throws Exception {
        try (WaggleProcess process = WaggleProcess.of(own, command)) {
            process.await(when);
            TimeUnit.MILLISECONDS.sleep(millis);
            process.kill();
        }
    }

    private static String[] command(RunFiles run, List<String> more) {
        List<String> command =
                new ArrayList<>(List.of("train", recipe, "--run", run.root().toString()));
        command.addAll(LONG);
        command.addAll(more);
        return command.toArray(String[]::new);
    }

    private record Ended(Waggle.Outcome outcome, String kills, long start) {}

    private void note(ChaosLog log, int seed, RunFiles run, Ended ended) throws IOException {
        boolean identical = ended.outcome().code() == 0 && Arrays.equals(run.model(STEPS), expected.model(STEPS));
        Waggle.Outcome audit = Waggle.run("audit", run.root().toString());
        String text = audit.code() == 0
                ? "clean"
                : audit.out().lines().skip(1).findFirst().orElse(audit.err());
        long fallBacks = ended.outcome()
                .out()
                .lines()
                .filter(line -> line.startsWith("warning: ") && line.contains("restoring the checkpoint"))
                .count();
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - ended.start());
        log.add(seed, new ChaosLog.Result(ended.kills(), ended.outcome().code(), identical, text, fallBacks, seconds));
        assertThat(identical).as(ended.outcome().err()).isTrue();
        assertThat(text).isEqualTo("clean");
    }
}
