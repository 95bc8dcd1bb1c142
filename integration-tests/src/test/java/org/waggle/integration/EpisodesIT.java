package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.TrainingSequence;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.integration.component.RecordingObjective;

/** Training on episodes of the environment {@code counter}, from chats with a system message and several turns. */
@Tag("slow")
@ExtendWith(SharedSpark.class)
class EpisodesIT {
    private static final String ONE_STEP = "--steps=1";

    private final VllmRuns runs;

    EpisodesIT(@TempDir Path folder) throws IOException {
        VllmRuns chats = VllmRuns.in(folder);
        String data = folder.resolve("chats.jsonl").toString();
        this.runs = new VllmRuns(chats.folder(), Waggle.recipe(folder, "tiny-episodes.yaml", "DATA", data));
    }

    private static void assertTrainedOnItsOwnTokens(RunFiles run) {
        assertThat(run.metrics()).isNotEmpty().allSatisfy(line -> {
            assertThat(line.number("episodes/turns")).hasValue(3);
            assertThat(line.number("completions/mean_length").orElseThrow()).isBetween(3.0, 12.0);
            assertThat(line.number("sampling/logp_difference/max").orElseThrow())
                    .isLessThan(1e-4);
            assertThat(line.number("grad_norm").orElseThrow()).isPositive();
        });
    }

    @Test
    @Tag("slice")
    void neitherTimingNorSlotsNorResumingChangeABit() throws IOException {
        RunFiles calm = runs.trained("calm", "--set=checkpoints={every: 1, keep-last: 2}");
        assertTrainedOnItsOwnTokens(calm);
        assertThat(calm.metrics().get(1).numbers()).containsKey("eval/held-out/episodes/turns");

        RunFiles other = runs.trained("other", "--set=checkpoints={every: 1, keep-last: 2}", "--set=engine.slots=4");
        other.deleteCheckpoint(2);
        Waggle.Outcome resumed = Waggle.spark(
                SharedSpark.MASTER, "train", "--resume", other.root().toString());
        assertThat(resumed.code()).as(resumed.err()).isZero();
        runs.assertSameResult("other", calm);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ppo", "raft"})
    void otherMethodsTrainAnAdapter(String method) {
        RunFiles run = runs.trained(method, "--method=" + method, ONE_STEP, VllmRuns.LORA);
        assertThat(run.metrics().get(0).number("grad_norm").orElseThrow()).isPositive();
        assertThat(run.metrics().get(0).number("episodes/turns")).hasValue(3);
    }

    @Test
    void serversSampleTheTurns() throws IOException {
        try (MockVllm server = new MockVllm(VllmRuns.MODEL)) {
            assertTrainedOnItsOwnTokens(runs.trained("served", ONE_STEP, VllmRuns.on(server)));
            assertThat(server.samples()).isEqualTo(3 * VllmRuns.SAMPLES_PER_STEP);
        }
    }

    @Test
    void aCrashedEpisodeStopsTheRunOrIsDropped() {
        String crashing = "--set=environment={type: counter, crashes: 1}";
        Waggle.Outcome stopped = runs.train("stopped", ONE_STEP, crashing);
        assertThat(stopped.code()).isEqualTo(2);
        assertThat(stopped.err())
                .containsPattern("environment Counter threw .*the counter broke \\(problem .+, sample 1\\)")
                .doesNotContain("\tat ");

        RunFiles dropped = runs.trained("dropped", ONE_STEP, crashing, "--set=phases.rl.failed-rewards=drop");
        assertThat(dropped.metrics().get(0).number("reward/dropped")).hasValue(2);
        assertThat(dropped.metrics().get(0).number("reward/mean").orElseThrow()).isGreaterThan(1);
    }

    @Test
    void sftTrainsOnTheExpertsTurnsAfterTheOpening() {
        RecordingObjective.drain();
        runs.trained(
                "sft",
                // Otherwise the first recorded sequence would be a held-out one.
                "--set=validation.before-training=never",
                "--set=phases=[{type: sft, steps: 1, batch-size: 1, objective: {type: recording, objective:"
                        + " cross-entropy}}]");
        TrainingSequence sequence = RecordingObjective.drain().get(0);
        try (Tokenizer tokenizer = Tokenizer.open(VllmRuns.MODEL)) {
            int[] trained = IntStream.range(0, sequence.tokens().length)
                    .filter(token -> sequence.trained()[token])
                    .map(token -> sequence.tokens()[token])
                    .toArray();
            assertThat(tokenizer.decodeVerbatim(sequence.promptTokens())).contains("Took ", "Add one. Start at ");
            assertThat(tokenizer.decodeVerbatim(sequence.tokens())).contains("Counted 1.");
            assertThat(tokenizer.decodeVerbatim(trained)).isEqualTo("0<|im_end|>1<|im_end|>2<|im_end|>");
        }
    }
}
