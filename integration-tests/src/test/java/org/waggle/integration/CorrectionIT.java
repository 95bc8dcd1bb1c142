package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.waggle.integration.VllmRuns.SAMPLES_PER_STEP;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.integration.component.RecordingObjective;
import org.waggle.integration.component.RecordingObjective.Input;

/** The importance sampling correction with several updates per step. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class CorrectionIT {
    private static final double CAP = 1.02;
    private static final String TRUNCATED =
            "--set=phases.rl.correction={type: truncated, threshold: %s}".formatted(CAP);
    private static final String TWO_EPOCHS = "--set=phases.rl.epochs=2";
    private static final String RECORDING = "--set=phases.rl.objective={type: recording, objective: clipped-ratio}";
    private static final String ALL = "--set=phases.rl.selector=all";
    private static final String GAP = "sampling/logp_difference/max";
    private static final double ROUNDING = 1e-4;

    private final VllmRuns runs;

    CorrectionIT(@TempDir Path folder) throws IOException {
        this.runs = VllmRuns.in(folder);
        RecordingObjective.drain();
    }

    @Test
    void everyUpdateOfAStaleBatchUsesTheTrainersLogProbabilitiesFromTheStartOfTheStep() throws IOException {
        RunFiles run;
        try (MockVllm server = new MockVllm(VllmRuns.MODEL)) {
            String miniBatches = "--set=phases.rl.mini-batches=2";
            run = runs.trained(
                    "run", VllmRuns.stale(server), "--steps=2", TRUNCATED, TWO_EPOCHS, miniBatches, ALL, RECORDING);
        }
        List<Input> inputs = RecordingObjective.drainInputs();
        assertThat(inputs).hasSize(4 * SAMPLES_PER_STEP);
        List<Input> fresh = inputs.subList(0, 2 * SAMPLES_PER_STEP);
        List<Input> stale = inputs.subList(2 * SAMPLES_PER_STEP, inputs.size());

        // The first step's starting weights are those that sampled, even for the mini-batches that come later.
        assertThat(fresh).allMatch(input -> gapToSampler(input) < ROUNDING);
        assertThat(stale).allMatch(input -> gapToSampler(input) > 10 * ROUNDING);
        assertFixedAtTheStart(fresh, SAMPLES_PER_STEP / 2);
        assertFixedAtTheStart(stale, SAMPLES_PER_STEP / 2);
        inputs.forEach(CorrectionIT::assertWeighted);
        MetricsLine last = run.metrics().get(1);
        double largest =
                stale.stream().mapToDouble(CorrectionIT::gapToSampler).max().orElseThrow();
        assertThat(last.numbers().get(GAP)).isCloseTo(largest, within(1e-5));
        assertThat(last.numbers().get("sampling/corrected_ratio")).isStrictlyBetween(0.0, 1.0);
    }

    @Test
    void episodesSampledWithTopKGetOldLogProbabilitiesForTheirOwnTokens() throws IOException {
        String data = runs.folder().resolve("chats.jsonl").toString();
        VllmRuns episodes =
                new VllmRuns(runs.folder(), Waggle.recipe(runs.folder(), "tiny-episodes.yaml", "DATA", data));
        String topK = "--set=phases.rl.sampler.settings.top-k=20";
        episodes.trained("run", "--steps=1", "--set=evaluators={}", topK, TRUNCATED, TWO_EPOCHS, RECORDING);

        List<Input> inputs = RecordingObjective.drainInputs();
        assertThat(inputs).isNotEmpty().allMatch(input -> gapToSampler(input) < ROUNDING);
        assertFixedAtTheStart(inputs, inputs.size() / 2);
    }

    @Test
    void aServersFilteredLogProbabilitiesAreNotMistakenForAGap() throws IOException {
        try (MockVllm server = new MockVllm(VllmRuns.MODEL)) {
            String topK = "--set=phases.rl.sampler.settings.top-k=5";
            runs.trained("run", VllmRuns.on(server), "--steps=1", topK, TRUNCATED, TWO_EPOCHS, ALL, RECORDING);
        }

        List<Input> inputs = RecordingObjective.drainInputs();
        assertThat(inputs).hasSize(2 * SAMPLES_PER_STEP).allMatch(input -> gapToSampler(input) < ROUNDING);
        assertFixedAtTheStart(inputs, SAMPLES_PER_STEP);
    }

    /** The canned server claims -10 for every token, which the policy and its reference do not. */
    @Test
    void theKlInTheRewardComparesTheTrainerWithTheReference() throws IOException {
        try (MockVllm server = new MockVllm(VllmRuns.MODEL)) {
            server.canned();
            String ppo =
                    "--set=phases=[{type: ppo, name: rl, problems: 4, steps: 1, epochs: 2, advantage: {kl-coefficient: 0.1}}]";
            MetricsLine line = runs.trained("run", VllmRuns.on(server), ppo, "--max-tokens=4", TRUNCATED)
                    .metrics()
                    .get(0);

            assertThat(line.numbers().get(GAP)).isGreaterThan(1);
            assertThat(line.numbers().get("rollout_kl")).isCloseTo(0, within(ROUNDING));
        }
    }

    @Test
    void aSwarmWithTheEstimatorK2MeasuresNoGapInAnyUpdate() throws IOException {
        VllmRuns swarm = new VllmRuns(runs.folder(), Waggle.tiny(runs.folder()));
        RunFiles run = swarm.trained(
                "run",
                "--set=evaluators={}",
                "--set=nodes={ada: {}, ben: {}}",
                "--set=exchange={type: share, draw: uniform, external: 2, off-policy: clipped}",
                "--set=phases=[{type: grpo, name: rl, problems: 4, steps: 1, selector: all}]",
                "--set=phases.rl.objective={kl-coefficient: 0.1, kl-estimator: k2}",
                "--set=phases.rl.optimizer={learning-rate: 1e-2}",
                "--max-tokens=3",
                TRUNCATED,
                TWO_EPOCHS);

        assertThat(run.metrics().get(0).numbers().get("exchange/filled")).isPositive();
        assertThat(run.metrics().get(0).numbers().get(GAP)).isLessThan(ROUNDING);
        assertThat(run.metrics().get(0).numbers().get("kl")).isPositive();
        assertThat(Files.readString(run.root().resolve("recipe.yaml"))).contains("kl-estimator: k2");
    }

    /** Checks the inputs of one step with two epochs, of which the first {@code firstUpdate} precede any update. */
    private static void assertFixedAtTheStart(List<Input> step, int firstUpdate) {
        assertThat(step.subList(0, firstUpdate)).allMatch(input -> gapToCurrent(input) < ROUNDING);
        assertThat(step.subList(firstUpdate, step.size())).allMatch(input -> gapToCurrent(input) > 10 * ROUNDING);
        assertThat(fixedInputs(step.subList(0, step.size() / 2)))
                .containsExactlyInAnyOrderElementsOf(fixedInputs(step.subList(step.size() / 2, step.size())));
    }

    private static List<String> fixedInputs(List<Input> epoch) {
        return epoch.stream()
                .map(input -> Arrays.toString(input.arrays().oldLogp())
                        + Arrays.toString(input.arrays().advantage()))
                .toList();
    }

    private static void assertWeighted(Input input) {
        for (int token = 0; token < input.arrays().length(); token++) {
            double ratio =
                    Math.exp(input.arrays().oldLogp()[token] - input.sequence().oldLogp()[token]);
            double expected = input.sequence().advantage()[token] * Math.min(ratio, CAP);
            assertThat((double) input.arrays().advantage()[token]).isCloseTo(expected, within(1e-5));
        }
    }

    private static double gapToSampler(Input input) {
        return gapOfOld(input, input.sequence().oldLogp());
    }

    private static double gapToCurrent(Input input) {
        return gapOfOld(input, input.arrays().logp());
    }

    private static double gapOfOld(Input input, float[] logp) {
        return IntStream.range(0, logp.length)
                .filter(token -> input.arrays().trained()[token])
                .mapToDouble(token -> Math.abs(input.arrays().oldLogp()[token] - logp[token]))
                .max()
                .orElseThrow();
    }
}
