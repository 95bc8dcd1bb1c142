package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.waggle.integration.VllmRuns.FULL;
import static org.waggle.integration.VllmRuns.LORA;
import static org.waggle.integration.VllmRuns.SAMPLES_PER_STEP;
import static org.waggle.integration.VllmRuns.stale;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.DoubleStream;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerStageCompleted;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.integration.MockVllm.Fault;

/** {@code rollouts.staleness: 1}: the next step is sampled during the update. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class OverlapIT {
    private static final String ONE_CLIENT = "--set=engine.rollout-lanes=1";
    private static final String FOUR_STEPS = "--steps=4";

    private final MockVllm server = new MockVllm(VllmRuns.MODEL);
    private final VllmRuns runs;

    OverlapIT(@TempDir Path folder) throws IOException {
        this.runs = VllmRuns.in(folder);
    }

    @AfterEach
    void stopServer() {
        server.close();
    }

    @Test
    void aRequestOfTheSecondStepIsInFlightWhileTheFirstUpdates() throws IOException {
        CompletableFuture<Boolean> updated = new CompletableFuture<>();
        SharedSpark.session().sparkContext().addSparkListener(new SparkListener() {
            @Override
            public void onStageCompleted(SparkListenerStageCompleted event) {
                if (event.stageInfo().name().equals("step 1 · update")) {
                    updated.complete(true);
                }
            }
        });
        AtomicBoolean overlapped = new AtomicBoolean();
        server.after(
                SAMPLES_PER_STEP,
                () -> overlapped.set(runs.run("run").metrics().isEmpty()
                        && updated.completeOnTimeout(false, 5, TimeUnit.MINUTES).join()));

        RunFiles run = runs.trained("run", stale(server), ONE_CLIENT, FOUR_STEPS);

        assertThat(overlapped).isTrue();
        assertThat(versions(run)).containsExactly(0L, 0L, 1L, 2L);
        assertThat(server.samples()).isEqualTo(4 * SAMPLES_PER_STEP);
        assertThat(run.metrics())
                .allSatisfy(
                        line -> assertThat(line.numbers()).containsKeys("time/rollout", "sampling/corrected_ratio"));
        List<Double> gaps = run.metrics().stream().map(OverlapIT::gap).toList();
        assertThat(gaps.get(0)).isLessThan(1e-4);
        assertThat(gaps.subList(1, 4)).allMatch(gap -> gap > 1e-3);
        assertThat(Files.readString(run.root().resolve("recipe.yaml"))).contains("truncated");
        assertThat(run.checkpoint(4).resolve("policy-sampling")).doesNotExist();
        assertThat(run.root().resolve("published")).isEmptyDirectory();
    }

    private static double gap(MetricsLine line) {
        return line.number("sampling/logp_difference/max").orElseThrow();
    }

    /** Returns the version that sampled each step. */
    private static List<Long> versions(RunFiles run) {
        return VllmRuns.rollouts(run)
                .select("step", "policy_version")
                .distinct()
                .orderBy("step")
                .collectAsList()
                .stream()
                .map(row -> row.<Number>getAs(1).longValue())
                .toList();
    }

    /** Every batch sampled ahead fails, so each step samples from its checkpoint's older policy after resuming. */
    @ParameterizedTest
    @ValueSource(strings = {LORA, FULL})
    void aSerialRunWithTheSameLagEndsWithTheSameBits(String adapter) throws IOException {
        RunFiles overlapped = runs.trained("overlapped", adapter, stale(server), ONE_CLIENT);
        for (int step = 1; step <= 2; step++) {
            server.restart();
            server.after(SAMPLES_PER_STEP, () -> server.fault(Fault.DEAD));
            Waggle.Outcome stopped = runs.train("serial", adapter, stale(server), ONE_CLIENT, "--resume=auto");
            assertThat(stopped.code()).as(stopped.err()).isEqualTo(4);
            assertThat(stopped.err())
                    .contains("no vLLM server is usable", "Stopped with a checkpoint after step " + step)
                    .doesNotContain("\tat ");
        }
        server.restart();
        runs.trained("serial", adapter, stale(server), ONE_CLIENT, "--resume=auto");

        runs.assertSameResult("serial", overlapped);
    }

    @Test
    void eachPhaseBeginsOnPolicyAndPpoGetsValuesAndEntropies() {
        String phase = "problems: 4, steps: 2, allocator: {type: fixed, group-size: 2}";
        String phases = "--set=phases=[{type: grpo, %1$s}, {type: ppo, epochs: 2, %1$s}]".formatted(phase);
        Waggle.Outcome outcome =
                runs.train("run", phases, stale(server), "--max-tokens=4", "--set=rollouts.entropies=true");

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(outcome.out()).contains("cannot fully overlap", "need 3 task slots, but Spark has 2");
        RunFiles run = runs.run("run");
        assertThat(versions(run)).containsExactly(0L, 0L, 2L, 2L);
        assertThat(DoubleStream.of(VllmRuns.values(run, "entropy")))
                .isNotEmpty()
                .allMatch(entropy -> entropy > 1);
        assertThat(run.metrics().get(3).numbers())
                .containsKey("critic/explained_variance")
                .doesNotContainKey("sampling/corrected_ratio");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            phases.rl.sampler.settings.top-p=0.9 | must be unset with rollouts.staleness 1
            phases.rl.allocator=gradient-variance | it needs gradient norms during sampling
            """)
    void settingsThatNeedTheSamplingWeightsAreRefused(String override, String message) {
        Waggle.Outcome outcome = runs.train("run", stale(server), "--set", override);

        assertThat(outcome.code()).isEqualTo(2);
        assertThat(outcome.err()).contains(message);
    }

    @Test
    @Tag("faults")
    void aDriverThatIsStoppedAndThenKilledWhileSamplingResumesToTheSameBits() throws Exception {
        String[] options = {stale(server), ONE_CLIENT, FOUR_STEPS, "--set=checkpoints.every=2", "--resume=auto"};
        RunFiles expected = runs.trained("expected", options);
        try (WaggleProcess process = hangingAfter(1, options)) {
            Waggle.Outcome outcome = process.stop().outcome();
            assertThat(outcome.code()).isEqualTo(143);
            assertThat(outcome.err()).contains("waggle: Stopped ").doesNotContain("\tat ");
        }
        try (WaggleProcess process =
                hangingAfter(3 - runs.run("run").checkpoints().size(), options)) {
            process.kill();
        }
        assertThat(runs.run("run").checkpoints()).containsExactly(2);
        server.restart();
        runs.trained("run", options);

        runs.assertSameResult("run", expected);
    }

    /** Starts a driver, and returns it when the server hangs after so many batches. */
    private WaggleProcess hangingAfter(int batches, String... options) throws Exception {
        AtomicBoolean hangs = new AtomicBoolean();
        server.restart();
        server.after(batches * SAMPLES_PER_STEP, () -> {
            server.fault(Fault.HANGING);
            hangs.set(true);
        });
        return WaggleProcess.start(runs.folder(), runs.command("run", options).toArray(String[]::new))
                .await(hangs::get);
    }
}
