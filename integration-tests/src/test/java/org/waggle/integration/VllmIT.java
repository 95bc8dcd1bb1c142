package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.waggle.integration.VllmRuns.FULL;
import static org.waggle.integration.VllmRuns.LORA;
import static org.waggle.integration.VllmRuns.MODEL;
import static org.waggle.integration.VllmRuns.SAMPLES_PER_STEP;
import static org.waggle.integration.VllmRuns.on;
import static org.waggle.integration.VllmRuns.weights;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.integration.MockVllm.Fault;

/** Training with rollouts from mock vLLM servers. */
@Tag("slow")
@ExtendWith(SharedSpark.class)
class VllmIT {
    private static final int STEPS = 3;

    private final MockVllm first = new MockVllm(MODEL);
    private final MockVllm second = new MockVllm(MODEL);
    private final Path folder;
    private final VllmRuns runs;

    VllmIT(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.runs = VllmRuns.in(folder);
    }

    @AfterEach
    void stopServers() {
        first.close();
        second.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {LORA, FULL})
    void everyVersionIsServedAndServerFailuresLeaveTheResultUnchanged(String adapter) throws IOException {
        Path published = folder.resolve("calm/published");
        first.before(request -> {
            assertThat(published.toFile().list())
                    .containsExactly(request.path("cache_salt").asText());
            assertThat(first.adapters()).hasSize(adapter.equals(LORA) ? 1 : 0);
        });
        RunFiles calm = runs.trained("calm", adapter, on(first, second));
        assertThat(List.of(first.samples(), second.samples())).containsOnly(STEPS * SAMPLES_PER_STEP / 2);
        assertThat(calm.metrics()).hasSize(STEPS).allSatisfy(line -> {
            assertThat(line.number("sampling/logp_difference/max").orElseThrow())
                    .isLessThan(1e-4);
            assertThat(line.number("grad_norm").orElseThrow()).isPositive();
            assertThat(line.number("entropy").orElseThrow()).isBetween(1.0, 7.0);
        });
        assertThat(published).isEmptyDirectory();
        assertThat(first.adapters()).isEmpty();

        // One server dies in the first step, and the other restarts in the last.
        first.after(1, () -> first.fault(Fault.DEAD));
        AtomicBoolean restarted = new AtomicBoolean();
        second.before(request -> {
            if (request.path("cache_salt").asText().contains("-2-") && !restarted.getAndSet(true)) {
                second.restart();
            }
        });
        RunFiles disturbed = runs.trained("disturbed", adapter, on(first, second));
        assertThat(restarted).isTrue();
        assertThat(weights(disturbed, STEPS)).hasSameBinaryContentAs(weights(calm, STEPS));
    }

    @Test
    @Tag("slice")
    void withNoServerLeftTheRunSavesAndResumesOnOthers() throws IOException {
        String reference = "--set=phases.rl.reference={type: periodic, every-steps: 1}";
        RunFiles calm = runs.trained("calm", "--beta=0.1", reference, on(first));
        RunFiles run = new RunFiles(folder.resolve("run"));
        first.after(SAMPLES_PER_STEP + 1, () -> first.fault(Fault.DEAD));
        Waggle.Outcome stopped = runs.train("run", "--beta=0.1", reference, on(first));
        assertThat(stopped.code()).as(stopped.err()).isEqualTo(4);
        assertThat(stopped.err())
                .contains("no vLLM server is usable", first.url(), "Stopped with a checkpoint after step 1")
                .doesNotContain("\tat ");

        assertThat(resume(run, "rollouts.staleness=1").code()).isEqualTo(2);
        second.after(SAMPLES_PER_STEP, () -> second.fault(Fault.DEAD));
        assertThat(resume(run, "rollouts.urls=[%s/v1]".formatted(second.url())).err())
                .contains("checkpoint after step 2");
        second.restart();
        runs.trained("run", "--beta=0.1", reference, on(second), "--resume=auto");
        runs.assertSameResult("run", calm);
    }

    private static Waggle.Outcome resume(RunFiles run, String override) {
        return Waggle.spark(SharedSpark.MASTER, "train", "--resume", run.root().toString(), "--set", override);
    }

    @ParameterizedTest
    @ValueSource(strings = {LORA, FULL})
    void oldWeightsAreDetectedAfterOneSmallUpdate(String adapter) {
        first.fault(Fault.STALE);
        assertThat(runs.train("run", adapter, on(first), "--learning-rate=1e-6").err())
                .contains("does not serve policy version 1", "an earlier version", "checkpoint after step 1");
        assertThat(first.samples()).isEqualTo(SAMPLES_PER_STEP);
    }

    @Test
    void rawLogProbabilitiesAreDetectedEvenIfTheNextTokenIsCertain() {
        first.fault(Fault.RAW_LOGPROBS);

        assertThat(runs.train("run", on(first)).err()).contains("--logprobs-mode processed_logprobs");
        assertThat(first.samples()).isZero();
    }

    @Test
    void requestsOverrideTheServersDefaultsAndEveryStopStringApplies() {
        String stop = "--set=phases.rl.sampler.settings={max-tokens: 24, stop: [q1, q2, q3, q4, a, e, i, o, t, ' ']}";
        first.before(request -> assertThat(request.toString())
                .contains(
                        "\"presence_penalty\":0",
                        "\"frequency_penalty\":0",
                        "\"watermarking\":false",
                        "\"skip_special_tokens\":true"));

        double[] served = VllmRuns.values(runs.trained("served", stop, "--steps=1", on(first)), "logp_policy");

        assertThat(served).hasSizeLessThan(24 * SAMPLES_PER_STEP / 2);
    }

    /** With top-k 1 the server and the local engine sample the same tokens, so their traces can be compared. */
    @Test
    void ppoWithAFilterGetsTheSameTraceAsFromLocalSampling() {
        String ppo = "--set=phases.rl.type=ppo";
        RunFiles served = runs.trained("served", ppo, "--top-k=1", "--steps=2", on(first));
        RunFiles local = runs.trained("local", ppo, "--top-k=1", "--steps=2");
        for (String column : List.of("logp_sampled", "logp_policy", "entropy")) {
            assertThat(VllmRuns.values(served, column))
                    .as(column)
                    .isNotEmpty()
                    .containsExactly(VllmRuns.values(local, column), within(1e-3));
        }
        assertThat(served.metrics().get(1).number("loss").orElseThrow())
                .isCloseTo(local.metrics().get(1).number("loss").orElseThrow(), within(1e-3));
    }

    @Test
    void aMethodThatSelectsTokensByEntropyGetsEntropies() {
        RunFiles run = runs.trained("run", "--set=phases.rl.advantage=top-entropy-tokens", "--steps=1", on(first));
        assertThat(DoubleStream.of(VllmRuns.values(run, "entropy")))
                .isNotEmpty()
                .allMatch(entropy -> entropy > 1);
    }

    @Test
    void checkListsTheServersAndNeverShowsTheKey() {
        // Any variable that is certain to be set will do.
        String key = Objects.requireNonNull(System.getenv("PATH"));
        first.apiKey(key);
        second.apiKey("another");
        Waggle.Outcome outcome = Waggle.spark(
                SharedSpark.MASTER, "check", runs.recipe(), on(first, second), "--set=rollouts.api-key=${PATH}");
        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(outcome.out())
                .contains(first.url() + " serves policy", second.url() + ": it returned status 401")
                .doesNotContain(key);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            rollouts.api-key=hunter2                             | must name an environment variable
            rollouts.urls=[http://me:hunter2@127.0.0.1]          | without credentials or a query
            rollouts.urls=[]                                     | must list at least one server
            rollouts.folder=weights                              | must be an absolute path
            phases.rl.sampler.settings={top-p: 0.9, min-p: 0.1}  | both top-p and min-p
            phases.rl.sampler.settings.temperature=0.001         | must be 0 or >= 0.01
            phases.rl.sampler.settings.temperature=2.5           | must be <= 2.0 with vLLM
            phases=[sft]                                         | no phase samples completions
            rollouts.staleness=2                                 | must be 0 or 1
            nodes={a: {}, b: {}}                                 | must be local in a swarm
            """)
    void unsupportedSettingsAreRefusedBeforeTheRunBegins(String override, String message) {
        Waggle.Outcome outcome = runs.train("run", on(first), "--set", override);
        assertThat(outcome.code()).isEqualTo(2);
        assertThat(outcome.err()).contains(message).doesNotContain("hunter2");
        assertThat(folder.resolve("run")).doesNotExist();
    }
}
