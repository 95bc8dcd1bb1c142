package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A multi-attribute reward model, which then rewards a directional policy with LoRA and initializes its critic. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class RatedCriticIT {
    private static final Path MODEL =
            Path.of("../executor/src/test/resources/golden/models/llama-tied").toAbsolutePath();
    private static final String ROW = """
        {"prompt": [{"role": "system", "content": "Count."}, {"role": "user", "content": "Take %1$d."}, \
        {"role": "assistant", "content": "Took it."}, {"role": "user", "content": "Add one."}], \
        "response": "%2$s", "helpfulness": %3$d, "verbosity": %4$d}\
        """;
    private static final String RECIPE = """
        models:
          rm: "%1$s"
          policy: {path: "%1$s", adapter: lora}
        task: {type: directional, task: {type: dataset, path: "%2$s", held-out: 0}, rewards: [helpful, verbose]}
        rewards:
          helpful: {type: model, model: rm, label: helpfulness}
          verbose: {type: model, model: rm, label: verbosity}
        evaluators: {}
        engine: {lanes: 2, threads-per-lane: 1, rollout-lanes: 2, threads-per-rollout-lane: 1, shards: 2, precision: float32}
        checkpoints: {every: 1, keep-last: 3}
        phases:
          - {type: attribute-reward-model, model: rm, steps: 12, batch-size: 8, task: {path: "%2$s", held-out: 0,
              columns: {messages: prompt, completion: response, helpfulness: helpfulness, verbosity: verbosity}},
              optimizer: {learning-rate: 5e-3, schedule: {shape: constant, warm-up: 0}}}
          - type: rlvr
            model: policy
            steps: 2
            problems: 8
            epochs: 1
            sampler: {settings: {max-tokens: 4}}
            composer: directional
            advantage: {initial-critic: helpful, lambda: 1}
            optimizer: {learning-rate: 0.05, schedule: {shape: constant, warm-up: 0}}
        """;

    @TempDir
    private static Path folder;

    /** Helpfulness depends on the first word, and verbosity on the second. */
    private static String recipe(String from, String to) throws IOException {
        Path data = Files.write(
                folder.resolve("rated.jsonl"),
                IntStream.range(0, 8)
                        .mapToObj(row -> ROW.formatted(
                                row,
                                (row % 2 == 0 ? "no" : "yes") + (row < 4 ? "" : " indeed"),
                                row % 2 * 4,
                                row / 4 * 4))
                        .toList());
        return Files.writeString(
                        folder.resolve("recipe.yaml"),
                        RECIPE.formatted(MODEL, data).replace(from, to))
                .toString();
    }

    private static double number(RunFiles run, int step, String name) throws IOException {
        return run.metrics().get(step - 1).number(name).orElseThrow();
    }

    @Test
    void ratingsReachThePolicyAndItsCriticAndTheRunResumes() throws IOException {
        RunFiles run = Waggle.trained(recipe("", ""), folder.resolve("run"));

        assertThat(number(run, 12, "ratings/mse/verbosity")).isLessThan(number(run, 1, "ratings/mse/verbosity") / 2);
        assertThat(Files.readString(run.checkpoint(12).resolve("rm/config.json")))
                .contains("\"1\" : \"verbosity\"", "\"regression\"");
        assertThat(number(run, 13, "rollout_kl")).isCloseTo(0, within(1e-5));
        assertThat(Math.abs(number(run, 14, "rollout_kl"))).isGreaterThan(1e-3);
        // Without initial values, a new value head would explain nothing.
        assertThat(number(run, 13, "critic/explained_variance")).isGreaterThan(1e-3);

        Path adapter = run.checkpoint(14).resolve("policy/adapter_model.safetensors");
        byte[] expected = Files.readAllBytes(adapter);
        run.deleteCheckpoint(14);
        Waggle.Outcome resumed =
                Waggle.spark("local[2]", "train", "--resume", run.root().toString());
        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(adapter).hasBinaryContent(expected);
    }

    @Test
    void misspeltNamesAreRefused() throws IOException {
        assertThat(Waggle.run("check", recipe("critic: helpful", "critic: rm")).err())
                .contains("initial-critic: rm (must name a reward of type model; the rewards are [helpful, verbose])");
        assertThat(Waggle.run("check", recipe("steps: 12,", "steps: 12, objective: {attributes: [verbose]},"))
                        .err())
                .contains("the task has no ratings of [verbose] (must have them in its columns, as in {");
    }
}
