package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.waggle.integration.RunFiles.floats;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.driver.observe.metrics.MetricsLine;

/** PPO: a policy whose model has a critic too. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class CriticIT {
    private static final String RECIPE = """
        models: {policy: {type: random-llama, alphabet: "0123456789+=", max-positions: 16, hidden-size: 64}}
        task: {type: addition, min-operand: 1, max-operand: 4, max-sum: 8, prompt: "{a}+{b}=", held-out: 3}
        rewards: numeric
        evaluators: {held-out: {type: pass-at-k, problems: 3, sampling: {max-tokens: 3}}}
        engine: {lanes: 1, rollout-lanes: 1, precision: float32}
        checkpoints: {every: 1, keep-last: 9}
        phases:
          - {type: sft, steps: 30, batch-size: 32, optimizer: {learning-rate: 3e-3}}
          - {type: ppo, steps: 4, problems: 256, rewards: {sum: {type: column, name: answer}}, sampler: {settings: {max-tokens: 3}}, optimizer: {learning-rate: 1e-3}}
        """;

    private static final Path EARLIER = Path.of("src/test/resources/critic-without-bias");

    @TempDir
    private static Path folder;

    private static RunFiles trained(Path recipe, String name) {
        RunFiles run = new RunFiles(folder.resolve(name));
        Waggle.Outcome outcome = Waggle.spark(
                "local[2]", "train", recipe.toString(), "--run", run.root().toString());
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return run;
    }

    @Test
    void aCriticLearnsBesideItsPolicyAndIsNotInTheWay() throws IOException {
        Path recipe = Files.writeString(folder.resolve("ppo.yaml"), RECIPE);
        RunFiles whole = trained(recipe, "whole");
        double first = whole.metrics().get(30).number("critic/loss").orElseThrow();
        assertThat(whole.metrics().get(33).number("critic/loss").orElseThrow()).isLessThan(first);

        Path policy = whole.checkpoint(34).resolve("policy");
        assertThat(Files.readString(policy.resolve("critic/critic.safetensors"), StandardCharsets.ISO_8859_1))
                .contains("score.weight", "score.bias");
        assertThat(policy.toFile().list((at, name) -> name.endsWith(".safetensors")))
                .containsExactly("model.safetensors");
        assertThat(Files.readString(policy.resolve("model.safetensors"), StandardCharsets.ISO_8859_1))
                .doesNotContain("score.weight");
        Waggle.Outcome written = Waggle.run("generate", policy.toString(), "1+2=", "--max-tokens", "2");
        assertThat(written.code()).as(written.err()).isZero();

        Path critic = policy.resolve("critic/critic.safetensors");
        byte[] expectedPolicy = whole.model(34);
        byte[] expectedCritic = Files.readAllBytes(critic);
        whole.deleteCheckpoint(34);
        whole.deleteCheckpoint(33);
        Waggle.Outcome resumed =
                Waggle.spark("local[2]", "train", "--resume", whole.root().toString());
        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(whole.model(34)).isEqualTo(expectedPolicy);
        assertThat(critic).hasBinaryContent(expectedCritic);
    }

    @Test
    void aCriticWithoutItsAdvantageIsRefused() throws IOException {
        String recipe = RECIPE.replace("type: ppo, ", "type: ppo, advantage: group-mean, allocator: 4, ");
        Waggle.Outcome outcome = Waggle.run(
                "check", Files.writeString(folder.resolve("mixed.yaml"), recipe).toString());
        assertThat(outcome.code()).isEqualTo(2);
        assertThat(outcome.err())
                .contains("Invalid phases.ppo.advantage: it does not use a critic (must be one that does, such as gae")
                .hasLineCount(1);
    }

    private static double number(MetricsLine line, String name) {
        return line.number(name).orElseThrow();
    }

    /** The reward is the sum in the prompt, whatever the policy writes. */
    @ParameterizedTest
    @CsvSource({"true, 8", "false, 1"})
    void aCriticStartsAtTheMeanRewardAndLearnsWhatThePromptPredicts(boolean normalized, int steps) throws IOException {
        String recipe = """
            models: {policy: {type: random-llama, alphabet: "0123456789+=", max-positions: 16, hidden-size: 32}}
            task: {type: addition, min-operand: 1, max-operand: 2, prompt: "{a}+{b}=", held-out: 0}
            rewards: {sum: {type: column, name: answer}}
            engine: {lanes: 1, rollout-lanes: 1, shards: 2, precision: float32}
            phases:
              - type: ppo
                steps: %d
                problems: 64
                epochs: 1
                advantage: {normalized-returns: %s}
                sampler: {settings: {max-tokens: 3}}
                objective: {type: entropy-bonus, objective: actor-critic}
                optimizer: {learning-rate: 1e-5, schedule: {shape: constant, warm-up: 0, final-fraction: 1}}
            """.formatted(steps, normalized);
        List<MetricsLine> lines = trained(Files.writeString(folder.resolve("sums.yaml"), recipe), "sums-" + normalized)
                .metrics();

        MetricsLine first = lines.get(0);
        assertThat(number(first, "critic/value"))
                .isCloseTo(normalized ? 0 : number(first, "reward/mean"), within(1e-5));
        assertThat(number(first, "critic/explained_variance")).isCloseTo(0, within(1e-5));
        if (steps > 1) {
            assertThat(number(lines.get(steps - 1), "critic/explained_variance"))
                    .isGreaterThan(0.2);
        }
    }

    private static RunFiles maze(int weight) throws IOException {
        String recipe = """
            models:
              policy: {type: random-llama, alphabet: "0123,-+!nesw", hidden-size: 16, layers: 1, max-positions: 64,
                chat-template: "{% for m in messages %}{{ m.content }}{{ eos_token if m.role == 'assistant' }}{% endfor %}"}
            task: {type: maze, side: 3}
            environment: {type: maze, rewards: [cells]}
            episodes: {max-turns: 6, max-turn-tokens: 1}
            rewards: {cells: environment}
            evaluators: {}
            engine: {lanes: 1, rollout-lanes: 1, shards: 1, precision: float32}
            phases:
              - {type: multi-turn, steps: 2, problems: 24, epochs: 2, sampler: {settings: {max-tokens: 40}},
                  composer: {type: weighted-sum, weights: {cells: WEIGHT}}, objective: {value-learning-rate: 1e-2},
                  optimizer: {learning-rate: 1e-3, schedule: {shape: constant, warm-up: 0}}}
            """.replace("WEIGHT", String.valueOf(weight));
        return trained(Files.writeString(folder.resolve("maze.yaml"), recipe), "maze-" + weight);
    }

    @Test
    void turnRewardsOfAnyScaleTrainTheSamePolicy() throws IOException {
        RunFiles small = maze(1);
        RunFiles large = maze(100);

        assertThat(floats(large.checkpoint(2).resolve("policy/model.safetensors")))
                .containsExactly(floats(small.checkpoint(2).resolve("policy/model.safetensors")), within(1e-6f));
        assertThat(large.metrics())
                .allSatisfy(line ->
                        assertThat(number(line, "critic/explained_variance")).isGreaterThan(0.05));
    }

    /** Step 1 of 2 of a run whose critic has no bias and lies beside the model, written by commit 57434d2c. */
    private static RunFiles earlierRun(String name) throws IOException {
        return RunFiles.copyOf(EARLIER.resolve("run"), folder.resolve(name));
    }

    @ParameterizedTest
    @CsvSource({"given, old.yaml", "own, run/recipe.yaml"})
    void aRunOfAnEarlierReleaseResumesToTheCriticThatReleaseTrained(String name, String recipe) throws IOException {
        RunFiles run = earlierRun(name);
        Waggle.Outcome resumed = Waggle.spark(
                "local[2]",
                "train",
                EARLIER.resolve(recipe).toString(),
                "--resume",
                "auto",
                "--run",
                run.root().toString());

        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(resumed.out()).contains("the last 1 of 2 steps");
        assertThat(floats(run.checkpoint(2).resolve("policy/critic/critic.safetensors")))
                .containsExactly(floats(EARLIER.resolve("critic-step-2.safetensors")), within(1e-6f));
    }

    @Test
    void aCriticThatWasStoredWithoutABiasLoadsWithBiasZero() throws IOException {
        Path policy = earlierRun("stored").checkpoint(1).resolve("policy");
        String recipe = Files.readString(EARLIER.resolve("old.yaml"))
                .replaceFirst("models: .*", "models: {policy: %s}".formatted(policy))
                .replace("steps: 2", "steps: 1, selector: none");
        RunFiles run = trained(Files.writeString(folder.resolve("next.yaml"), recipe), "next");

        float[] stored = floats(policy.resolve("critic.safetensors"));
        assertThat(floats(run.checkpoint(1).resolve("policy/critic/critic.safetensors")))
                .containsExactly(Arrays.copyOf(stored, stored.length + 1));
    }
}
