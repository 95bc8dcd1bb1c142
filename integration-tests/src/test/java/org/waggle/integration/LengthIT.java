package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.executor.model.RunFolders;

/** Passes, early stopping and the best checkpoint. The learning rate serves as a metric whose course is known. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class LengthIT {
    private static final String RECIPE = """
            models: {policy: {type: random-llama, alphabet: "0123456789+=", hidden-size: 32, intermediate-size: 32, heads: 2, key-value-heads: 1, layers: 1}}
            task: {path: ROWS, held-out: 0}
            engine: {lanes: 2, precision: float32}
            rewards: likeness
            evaluators: {}
            phases: [%s]
            """;
    private static final String SFT = "{type: sft, batch-size: 4, passes: 1}";

    /** Its rates are 0, 1/2, 1, 9/10, 8/10, … of the peak. */
    private static final String PEAKED =
            "{type: sft, batch-size: 4, passes: 4, evaluate-every: 1, optimizer: {learning-rate: 0.01, schedule: {warm-up: 0.1}}, early-stopping: %s}";

    @TempDir
    private Path folder;

    private String recipe(String phases) throws IOException {
        Path rows = Files.write(
                folder.resolve("rows.jsonl"),
                IntStream.range(0, 9)
                        .mapToObj(n -> "{\"prompt\": \"%d+1=\", \"answer\": \"%d\"}".formatted(n, n + 1))
                        .toList());
        return Files.writeString(
                        folder.resolve("my.yaml"), RECIPE.formatted(phases).replace("ROWS", rows.toString()))
                .toString();
    }

    private static Waggle.Outcome waggle(String flags, String... arguments) {
        return Waggle.spark(
                SharedSpark.MASTER,
                Stream.concat(Stream.of(arguments), Stream.of(flags.split(" ", -1)))
                        .filter(word -> !word.isEmpty())
                        .toArray(String[]::new));
    }

    private RunFiles train(String name, String phases, String flags) throws IOException {
        Waggle.Outcome outcome = waggle(
                flags, "train", recipe(phases), "--run", folder.resolve(name).toString());
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return new RunFiles(folder.resolve(name));
    }

    private static Waggle.Outcome resume(RunFiles run, String flags) {
        return waggle(flags, "train", "--resume", run.root().toString());
    }

    @Test
    void aPassOverAPhasesOwnTaskSamplesEachRowOnce() throws IOException {
        String phases =
                SFT + ", {type: grpo, task: {path: ROWS, held-out: 0}, passes: 1, last-batch: smaller, problems: 5}";
        String flags = "--num-generations 2 --max-tokens 2";

        RunFiles run = train("run", phases, flags);

        assertThat(run.metrics())
                .map(line -> line.number("data/epoch").orElseThrow())
                .containsExactly(1 / 3.0, 2 / 3.0, 1.0, 0.5, 1.0);
        for (int n = 0; n < 9; n++) {
            String prompt = "prompt: " + n + "+1=";
            assertThat(run.rollouts()).filteredOn(row -> row.contains(prompt)).hasSize(2);
        }
        assertThat(waggle(flags, "check", recipe(phases)).out())
                .contains("length of sft: 3 steps, 1.00 passes over 9 rows", "length of grpo: 2 steps");
    }

    @Test
    void resumingWithMoreEpochsEqualsTrainingThemAtOnce() throws IOException {
        String flags = "--lr-scheduler-type constant --save-strategy epoch --save-total-limit 5";
        RunFiles whole = train("whole", SFT, flags + " --num-train-epochs 2.2");
        RunFiles run = train("run", SFT, flags);

        assertThat(resume(run, "--num-train-epochs 2.2").code()).isZero();

        assertThat(run.checkpoints()).containsExactly(3, 6, 7);
        assertThat(run.model(7)).isEqualTo(whole.model(7));
        assertThat(resume(run, "--num-train-epochs 1").err()).contains("at least the 7 that are finished");
        assertThat(resume(run, "").out()).contains("Already finished");
    }

    @Test
    void lengtheningKeepsEachResultOfAFinishedRunAndNoOtherCheckpoint() throws IOException {
        RunFiles run = train("run", "{type: sft, batch-size: 4, steps: 2}", "--save-steps 1");

        assertThat(resume(run, "--steps 4").code()).isZero();
        run.deleteCheckpoint(4);
        assertThat(resume(run, "--steps 5").code()).isZero();
        assertThat(resume(run, "--steps 7").code()).isZero();

        assertThat(run.checkpoints()).containsExactly(2, 5, 7);
        assertThat(Waggle.run("audit", run.root().toString()).code()).isZero();
    }

    @Test
    void aRunStopsAtTheSameStepAfterAResumeAndYieldsItsBestModel() throws IOException {
        RunFiles run = train(
                "run", PEAKED.formatted("{patience: 2}"), "--metric-for-best-model train/lr --load-best-model-at-end");
        assertThat(run.checkpoints()).containsExactly(3, 5);
        byte[] last = run.model(5);

        Files.write(run.checkpoint(5).resolve("policy/model.safetensors"), new byte[1]);

        assertThat(resume(run, "").out()).contains("stops early after step 5", "step-000003/policy");
        assertThat(run.model(5)).isEqualTo(last);
        assertThat(resume(run, "").out()).contains("Already finished");
        assertThat(resume(run, "--num-train-epochs 9").err()).contains("it stopped early");
        assertThat(run.steps()).containsExactly(1, 2, 3, 4, 5);
        assertThat(new RunFolders(new Storage(new Configuration()))
                        .forRecipe(run.root().toString()))
                .endsWith("step-000003/policy");
        assertThat(Waggle.run("audit", run.root().toString()).code()).isZero();
    }

    @Test
    void gainsBelowTheThresholdEndAPhaseAndTheNextOneFollows() throws IOException {
        String phases = PEAKED.formatted("{patience: 2, threshold: 0.006, metric: train/lr}")
                + ", {type: sft, name: next, steps: 2}";

        RunFiles run = train("run", phases, "--save-total-limit 2");
        byte[] last = run.model(5);
        run.deleteCheckpoint(5);

        assertThat(resume(run, "").code()).isZero();
        assertThat(run.metrics()).map(MetricsLine::phase).containsExactly("sft", "sft", "sft", "next", "next");
        assertThat(run.model(5)).isEqualTo(last);
    }

    @Test
    void theValidationLossOfALaterModelChoosesTheResult() throws IOException {
        String phases =
                "{type: grpo, model: other, steps: 1, problems: 1, allocator: 2}, {type: sft, model: policy, passes: 50, evaluate-every: pass, early-stopping: {patience: 1}}";

        RunFiles run = train(
                "run",
                phases,
                "--set models.other={\"type\":\"random-llama\",\"alphabet\":\"0123456789+=\",\"layers\":1}"
                        + " --set task.held-out=0.4 --max-tokens 2 --learning-rate 0.05 --warmup-steps 0 --load-best-model-at-end");

        int last = run.steps().size();
        assertThat(run.checkpoints()).containsExactly(1, last - 1, last);
        assertThat(run.metrics().get(last - 1).number("eval/loss").orElseThrow())
                .isGreaterThan(run.metrics().get(last - 2).number("eval/loss").orElseThrow());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {type: sft, passes: 1, last-batch: dropped} | its 9 usable rows do not fill a batch of 32 | 0
            {type: sft, passes: 1, task: addition} | Cannot count the passes of phase sft | 0
            {type: sft, early-stopping: {patience: 1, metric: train/los}} | train/los (phase sft logs | 1
            """)
    void whatCannotBeCountedOrMeasuredIsRefused(String phases, String message, int savedSteps) throws IOException {
        RunFiles run = new RunFiles(folder.resolve("run"));

        assertThat(waggle("", "train", recipe(phases), "--run", run.root().toString())
                        .err())
                .contains(message);
        assertThat(run.steps()).hasSize(savedSteps);
    }
}
