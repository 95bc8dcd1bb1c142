package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.data.TrainingSequence;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.integration.component.RecordingObjective;

/** The methods of {@code plugins/agents} on a chat model and an environment from outside that plugin. */
@Tag("slow")
@ExtendWith(SharedSpark.class)
class AgentMethodsIT {
    private final VllmRuns runs;

    AgentMethodsIT(@TempDir Path folder) throws IOException {
        VllmRuns.in(folder);
        String data = folder.resolve("chats.jsonl").toString();
        this.runs = new VllmRuns(folder, Waggle.recipe(folder, "tiny-episodes.yaml", "DATA", data));
    }

    @Test
    void learnedRewardsResumeBitwise() throws IOException {
        String[] options = {
            "--set=models.policy={path: '%s', adapter: {type: lora, rank: 2}}".formatted(VllmRuns.MODEL),
            "--set=phases=[{type: rdd, name: rl, steps: 3, problems: 2, allocator: 2, sampler: {settings: {max-tokens:"
                    + " 96}}, rewards: {novel: rdd, helpful: {type: oni, annotator: {type: regex, pattern: Counted}}}}]",
            "--set=evaluators={}",
            "--set=checkpoints={every: 1, keep-last: 3}",
            "--set=engine.lanes=2",
            "--set=engine.rollout-lanes=2"
        };
        RunFiles whole = runs.trained("whole", options);
        assertThat(whole.metrics())
                .extracting(line -> line.number("reward/novel").orElseThrow() > 0)
                .containsExactly(false, true, true);
        assertThat(whole.metrics())
                .extracting(line -> line.number("reward/helpful").orElseThrow() > 0)
                .containsExactly(false, false, true);
        assertThat(whole.metrics().get(2).number("oni/labels").orElseThrow()).isBetween(1.0, 6.0);

        RunFiles cut = runs.trained("cut", options);
        cut.deleteCheckpoint(3);
        Waggle.Outcome resumed =
                Waggle.spark(SharedSpark.MASTER, "train", "--resume", cut.root().toString());

        assertThat(resumed.code()).as(resumed.err()).isZero();
        runs.assertSameResult("cut", whole);
        for (String state : List.of("learned-0.bin", "learned-1.bin")) {
            assertThat(cut.checkpoint(3).resolve(state))
                    .hasSameBinaryContentAs(whole.checkpoint(3).resolve(state));
        }
    }

    /** The counter pays 1 / (1 + length) a turn and 1 at the end: only two expert turns and a short one reach 2.03. */
    @Test
    void eefTrainsTheExpertTurnBeforeTheFirstSolvedStateAndMasksTheEarlierOne() throws IOException {
        Path data = Files.writeString(runs.folder().resolve("expert.jsonl"), """
            {"prompt": [{"role": "system", "content": "Count."}, {"role": "user", "content": "Go."}], \
            "actions": ["a", "b", "a much too long last turn, which loses"]}
            """);
        RecordingObjective.drain();

        runs.trained(
                "eef",
                "--set=task={type: dataset, path: '%s', held-out: 0, columns: {messages: prompt, expert: actions}}"
                        .formatted(data),
                "--set=evaluators={}",
                "--set=phases=[{type: eef-explore, problems: 1, sampler: {settings: {max-tokens: 96, min-tokens: 4}},"
                        + " allocator: {states: 2, column: expert, threshold: 2.03}}, {type: eef, steps: 1, batch-size: 1,"
                        + " objective: {type: recording, objective: cross-entropy}}]");

        TrainingSequence sequence = RecordingObjective.drain().get(0);
        try (Tokenizer tokenizer = Tokenizer.open(VllmRuns.MODEL)) {
            int[] trained = IntStream.range(0, sequence.tokens().length)
                    .filter(token -> sequence.trained()[token])
                    .map(token -> sequence.tokens()[token])
                    .toArray();
            assertThat(tokenizer.decodeVerbatim(sequence.promptTokens()))
                    .contains("Count.", "Go. Start at ", "a<|im_end|>", "Counted 1.");
            assertThat(tokenizer.decodeVerbatim(trained)).matches("(?s)b<\\|im_end\\|>.+<\\|im_end\\|>");
        }
    }
}
