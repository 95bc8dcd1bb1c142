package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.hadoop.fs.FileUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Phases that learn from what those before them have sampled. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class SamplesAsDataIT {
    private static final String MODEL = """
            models: {policy: {type: random-llama, alphabet: "0123456789+=", max-positions: 16, hidden-size: 32}}
            task: {type: addition, min-operand: 1, max-operand: 9, max-sum: 18, prompt: "{a}+{b}=", held-out: 8}
            rewards: likeness
            evaluators: {held-out: {type: pass-at-k, problems: 8, samples: 1, sampling: {max-tokens: 3}}}
            engine: {lanes: 1, rollout-lanes: 1, precision: float32}
            phases:
            """;

    private static final String ROUNDS = MODEL + """
              - type: rounds
                times: 2
                phases:
                  - {type: sample, problems: 16, sampler: {settings: {max-tokens: 3}}}
                  - type: sft
                    steps: 2
                    batch-size: 4
                    task:
                      type: query
                      invalid: drop
                      whole-only: false
                      sql: >
                        SELECT prompt, max_by(completion, reward) AS completion FROM rollouts
                        WHERE phase = (SELECT max_by(phase, step) FROM rollouts) GROUP BY prompt
            """;

    @TempDir
    private Path folder;

    private String recipe(String text) throws IOException {
        return Files.writeString(folder.resolve("self.yaml"), text).toString();
    }

    /** With all checkpoints. */
    private Waggle.Outcome train(String recipe, Path run) throws IOException {
        return Waggle.spark(
                "local[2]",
                "train",
                recipe(recipe),
                "--run",
                run.toString(),
                "--set",
                "checkpoints={every: 1, keep-last: 9}");
    }

    @Test
    void eachRoundLearnsFromItsOwnBestSamplesAndGoesOnWithTheSame() throws IOException {
        RunFiles whole = new RunFiles(folder.resolve("whole"));
        Waggle.Outcome outcome = train(ROUNDS, whole.root());
        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(Files.readString(whole.root().resolve("metrics.jsonl")))
                .contains("\"sample-1\"", "\"sft-1\"", "\"sample-2\"", "\"sft-2\"");
        assertThat(whole.root().resolve("data-phases/sft-2")).isDirectory();
        // Drawn sums never end; the samples of a phase do.
        assertThat(whole.metrics().get(0).number("data/epoch")).isEmpty();
        assertThat(whole.metrics().get(1).number("data/epoch")).isPresent();

        // Stopped within the second round: the samples of the first are there, those after the checkpoint are made
        // again.
        byte[] model = whole.model(6);
        for (String gone : List.of("step-000005", "step-000006")) {
            FileUtil.fullyDelete(
                    whole.root().resolve("checkpoints").resolve(gone).toFile());
        }
        Waggle.Outcome resumed =
                Waggle.spark("local[2]", "train", "--resume", whole.root().toString());
        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(whole.model(6)).isEqualTo(model);
    }

    @Test
    void aQuerysRowsDecideTheLengthOfItsPhaseAlsoAfterResuming() throws IOException {
        String open = ROUNDS.replace("steps: 2", "passes: 1")
                .replace("GROUP BY prompt", "GROUP BY prompt ORDER BY prompt DESC LIMIT 7");
        RunFiles run = new RunFiles(folder.resolve("counted"));
        Waggle.Outcome outcome = train(open, run.root());
        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(run.metrics())
                .extracting(line -> line.phase())
                .containsExactly("sample-1", "sft-1", "sft-1", "sample-2", "sft-2", "sft-2");

        byte[] model = run.model(6);
        for (String gone : List.of("step-000005", "step-000006")) {
            FileUtil.fullyDelete(run.root().resolve("checkpoints").resolve(gone).toFile());
        }
        Waggle.Outcome resumed =
                Waggle.spark("local[2]", "train", "--resume", run.root().toString());
        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(run.model(6)).isEqualTo(model);
    }

    @Test
    void aQueryThatCannotRunIsToldByCheckWithItsSql() throws IOException {
        // First, so that Spark's own logging has begun when the error stream is looked at.
        assertThat(Waggle.run("check", recipe(ROUNDS)).code()).isZero();
        String misspelt = recipe(ROUNDS.replace("max_by(completion", "max_by(completions"));
        Waggle.Outcome outcome = Waggle.run("check", misspelt);
        assertThat(outcome.code()).isEqualTo(2);
        assertThat(outcome.err())
                .contains("completions", "SELECT prompt, max_by(completions")
                .hasLineCount(1);
    }

    @Test
    void aQueryThatGivesNoRowIsToldWithItsSql() throws IOException {
        Waggle.Outcome outcome = Waggle.spark(
                "local[2]",
                "train",
                recipe(ROUNDS.replace("WHERE phase =", "WHERE reward > 99 AND phase =")),
                "--run",
                folder.resolve("none").toString());
        assertThat(outcome.code()).isEqualTo(2);
        assertThat(outcome.err())
                .contains("no usable rows", "phases.sft-1.task: SELECT prompt, max_by(completion, reward)");
    }

    private static final String RECORDED = MODEL + """
              - {type: sample, problems: 16, sampler: {settings: {max-tokens: 3}}}
              - type: d3s
                steps: 3
                problems: 8
                mini-batches: 2
                completions: recorded
                task: {type: query, sql: "SELECT * FROM rollouts WHERE phase = 'sample'"}
              - {type: gvm, steps: 1, problems: 4, sampler: {settings: {max-tokens: 3}}}
              - {type: reinforce, steps: 2, problems: 4, sampler: {settings: {max-tokens: 3}}}
            """;

    @Test
    void recordedCompletionsTeachWithoutBeingDrawnAndRunningMeansGoOn() throws IOException {
        RunFiles whole = new RunFiles(folder.resolve("whole"));
        Waggle.Outcome outcome = train(RECORDED, whole.root());
        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(outcome.err() + outcome.out()).contains("data: recorded completions of 16 problems");
        assertThat(whole.model(4)).isNotEqualTo(whole.model(1));

        assertThat(Files.readString(whole.root().resolve("checkpoints/step-000006/manifest.json")))
                .contains("\"advantage/0\"", "\"count\" : 32.0");
        byte[] model = whole.model(7);
        FileUtil.fullyDelete(whole.root().resolve("checkpoints/step-000007").toFile());
        Waggle.Outcome resumed =
                Waggle.spark("local[2]", "train", "--resume", whole.root().toString());
        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(whole.model(7)).isEqualTo(model);
    }

    @Test
    void aQueryWithoutTokensIsToldByCheckWhereCompletionsAreRecorded() throws IOException {
        assertThat(Waggle.run("check", recipe(RECORDED)).code()).isZero();
        Waggle.Outcome outcome =
                Waggle.run("check", recipe(RECORDED.replace("SELECT *", "SELECT prompt, reward, temperature")));
        assertThat(outcome.code()).isEqualTo(2);
        assertThat(outcome.err())
                .contains("the query returns no ", "completion_tokens", "phases.d3s.task: SELECT prompt, reward")
                .hasLineCount(1);
    }

    @Test
    void samplesOfAnotherTokenizerAreRefused() throws IOException {
        Path other = folder.resolve("other");
        String drawing = MODEL.replace("0123456789+=", "=+9876543210")
                + "  - {type: sample, problems: 8, sampler: {settings: {max-tokens: 3}}}\n";
        assertThat(Waggle.spark("local[2]", "train", recipe(drawing), "--run", other.toString())
                        .code())
                .isZero();
        String learning = MODEL
                + "  - {type: grpo, steps: 1, problems: 2, completions: recorded, task: {type: query, sql: \"SELECT * FROM parquet.`%s/rollouts`\"}}\n"
                        .formatted(other);
        Waggle.Outcome outcome = Waggle.spark(
                "local[2]",
                "train",
                recipe(learning),
                "--run",
                folder.resolve("mine").toString());
        assertThat(outcome.code()).isEqualTo(2);
        assertThat(outcome.err())
                .contains("used a different tokenizer than model policy", "phases.grpo.task: SELECT * FROM");
    }

    private static final String AHEAD = MODEL.replace("models: {", "models: {ahead: {type: copy, model: policy}, ")
            + """
              - type: rounds
                times: 2
                phases:
                  - {type: sample, name: present, model: policy, problems: 16, sampler: {settings: {max-tokens: 12}}}
                  - {type: temporal-self-rewarding, name: ahead, model: ahead, steps: 1, batch-size: 4}
                  - {type: sample, name: future, model: ahead, problems: 16, sampler: {settings: {max-tokens: 12}}}
                  - {type: temporal-self-rewarding, name: learn, model: policy, steps: 1, batch-size: 4}
            """.replace("batch-size: 4", "batch-size: 4, optimizer: {learning-rate: 1e-3, schedule: {warm-up: 0}}");

    @Test
    void aCopyGoesAheadFromWhereTheModelIsAndLeavesItThere() throws IOException {
        Path run = folder.resolve("ahead");
        Waggle.Outcome outcome = Waggle.spark(
                "local[2]", "train", recipe(AHEAD), "--run", run.toString(), "--set", "checkpoints.keep-last=9");
        assertThat(outcome.code()).as(outcome.err()).isZero();
        // A reference is the model as its phase found it.
        for (int present : new int[] {1, 5}) {
            byte[] policy = weights(run, present, "policy");
            assertThat(weights(run, present + 1, "ahead-reference")).isEqualTo(policy);
            assertThat(weights(run, present + 1, "ahead")).isNotEqualTo(policy);
            assertThat(weights(run, present + 3, "policy-reference")).isEqualTo(policy);
        }
        assertThat(weights(run, 5, "policy")).isNotEqualTo(weights(run, 1, "policy"));
    }

    private static byte[] weights(Path run, int step, String model) throws IOException {
        return Files.readAllBytes(run.resolve("checkpoints/step-%06d/%s/model.safetensors".formatted(step, model)));
    }
}
