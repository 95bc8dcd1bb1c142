package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** MetaRM with the contrastive loss, then PR-LSVI against the result. */
@Tag("slow")
@ExtendWith(SharedSpark.class)
class RewardLearningIT {
    private static final int LAST = 6;
    private static final String RECIPE = """
        models:
          rm: &small {type: random-llama, alphabet: '=abcdefghijklmnopqrstuvwxyz', max-positions: 16, layers: 1,
            hidden-size: 32, intermediate-size: 64}
          policy: *small
        task: {path: 'PAIRS', held-out: 0,
          columns: {prompt: prompt, chosen: chosen, rejected: rejected, chosen_probability: label}}
        rewards: gold-values
        evaluators: {}
        engine: {lanes: 2, threads-per-lane: 1, rollout-lanes: 2, threads-per-rollout-lane: 1, shards: 2, precision: float32}
        checkpoints: {every: 1, keep-last: 6}
        phases:
          - {type: reward-model, model: rm, steps: 3, batch-size: 4,
              objective: {type: meta-rm, inner-learning-rate: 0.1, objective: contrastive}}
          - {type: rloo, model: policy, task: letter-values, steps: 3, problems: 4, sampler: {settings: {max-tokens: 6}},
              rewards: {learned: {type: pr-lsvi, model: {type: model, model: rm}, oracle: gold-values}}}
        """;

    @TempDir
    private static Path folder;

    private static VllmRuns runs = new VllmRuns(Path.of(""), "");
    private static RunFiles whole = runs.run("");

    @BeforeAll
    static void train() throws IOException {
        Path pairs = Files.write(
                folder.resolve("pairs.jsonl"),
                IntStream.range(0, 12)
                        .mapToObj(
                                i -> "{\"prompt\": \"a=\", \"chosen\": \"b%c\", \"rejected\": \"c%1$c\", \"label\": %s}"
                                        .formatted('a' + i, i % 2 == 0 ? 1.0 : 0.5))
                        .toList());
        Path recipe = Files.writeString(folder.resolve("recipe.yaml"), RECIPE.replace("PAIRS", pairs.toString()));
        runs = new VllmRuns(folder, recipe.toString());
        whole = runs.trained("whole");
    }

    @Test
    void eachMethodLogsItsMetrics() {
        assertThat(whole.metrics().get(0).numbers()).containsKeys("contrastive/loss", "rewards/unlabelled_margins");
        assertThat(whole.metrics().subList(3, LAST))
                .extracting(line -> line.number("oracle/labels").orElseThrow())
                .containsExactly(0.0, 4.0, 8.0);
    }

    @Test
    @Tag("faults")
    void executorsResumeBothPhasesToTheSameBits() throws IOException {
        RunFiles cut = runs.trained("cut");
        for (int finished : List.of(5, 1)) {
            for (int step = LAST; step > finished; step--) {
                cut.deleteCheckpoint(step);
            }
            String master = finished == 1 ? "local-cluster[2,1,1024]" : SharedSpark.MASTER;

            Waggle.Outcome resumed =
                    Waggle.spark(master, "train", "--resume", cut.root().toString());

            assertThat(resumed.code()).as(resumed.err()).isZero();
            runs.assertSameResult("cut", whole);
        }
    }
}
