package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** {@code evaluate --task} on a chat model, with a reward that writes down the completions that it gets. */
@Tag("slow")
@ExtendWith(SharedSpark.class)
class TaskFlagsIT {
    private static final String RECORDER = """
            import json

            def reward(prompts, completions):
                with open("%s", "a") as seen:
                    seen.writelines(json.dumps(pair) + "\\n" for pair in zip(prompts, completions))
                return [int(prompt.endswith("0?")) for prompt in prompts]
            """;

    @TempDir
    private Path folder;

    private String model = VllmRuns.MODEL.toString();

    @BeforeEach
    void write() throws IOException {
        Files.writeString(folder.resolve("recorder.py"), RECORDER.formatted(folder.resolve("seen.jsonl")));
        Files.write(folder.resolve("train.jsonl"), rows(4, 8));
        Files.write(folder.resolve("test.jsonl"), rows(0, 4));
    }

    private static List<String> rows(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj("{\"prompt\": \"What follows %d?\"}"::formatted)
                .toList();
    }

    @Test
    void itPromptsAsARecipeDoesUnlessPlainPromptsAreSet() throws IOException {
        String task = "{path: '%1$s/train.jsonl', held-out: {type: files, path: '%1$s/test.jsonl'}}".formatted(folder);
        Path recipe = Files.writeString(folder.resolve("recipe.yaml"), """
                models: {policy: '%s'}
                task: %s
                rewards: '%s/recorder.py'
                evaluators: {greedy: {type: pass-at-k, sampling: {temperature: 0, max-tokens: 8}}}
                engine: {precision: float32}
                """.formatted(VllmRuns.MODEL, task, folder));

        succeed(SharedSpark.MASTER, "--recipe", recipe.toString());
        List<String> byRecipe = seen();
        greedy(SharedSpark.MASTER, task);
        List<String> byFlags = seen();
        greedy(SharedSpark.MASTER, task, "--set=models.policy.prompts=plain");

        assertThat(byFlags).hasSize(4).isEqualTo(byRecipe);
        assertThat(seen()).hasSize(4).isNotEqualTo(byRecipe);
    }

    @Test
    void executorsEvaluateTheTrainingRowsOfAFileThatHoldsNoneOut() throws IOException {
        Waggle.Outcome outcome =
                greedy("local-cluster[2,1,1024]", folder.resolve("test.jsonl").toString());

        assertThat(outcome.out()).containsPattern("(?m)^pass@1 +0.2500 ± 0.2500");
        assertThat(seen()).hasSize(4);
    }

    @Test
    void allRowsAreScoredUnlessTheDataOrTheUserNamesASplit() throws IOException {
        String all = Files.write(folder.resolve("all.jsonl"), rows(0, 300)).toString();
        List<String> marked = IntStream.range(0, 40)
                .mapToObj(n -> "{\"prompt\": \"%d?\", \"split\": \"%s\"}".formatted(n, n < 7 ? "test" : "train"))
                .toList();

        assertThat(greedy(SharedSpark.MASTER, all, "--set=engine.slots=64").out())
                .containsPattern("(?m)^pass@1 +0.1000")
                .containsPattern("(?m)^cut-off +(0.9|1.0)");
        assertThat(seen()).hasSize(300);
        greedy(SharedSpark.MASTER, all, "--set=task.held-out=marked");
        assertThat(seen()).hasSizeBetween(1, 40);
        greedy(
                SharedSpark.MASTER,
                Files.write(folder.resolve("marked.jsonl"), marked).toString());
        assertThat(seen()).hasSize(7);
    }

    @Test
    void aRunIsScoredOnTheRowsThatItHeldOutOfTheSameData() throws IOException {
        Path data = Files.write(folder.resolve("sums.jsonl"), rows(0, 40));
        Path recipe = Files.writeString(folder.resolve("recipe.yaml"), """
                models: {policy: '%s'}
                task: {path: '%s', held-out: 6}
                rewards: '%s/recorder.py'
                evaluators: {}
                engine: {precision: float32}
                phases: [{type: grpo, steps: 1, problems: 2, sampler: {settings: {max-tokens: 2}}}]
                """.formatted(VllmRuns.MODEL, data, folder));
        model = folder.resolve("run").toString();
        Waggle.Outcome trained = Waggle.spark(SharedSpark.MASTER, "train", recipe.toString(), "--run", model);
        assertThat(trained.code()).as(trained.err()).isZero();
        seen();

        greedy(
                SharedSpark.MASTER,
                Files.copy(data, folder.resolve("copy.jsonl")).toString());
        List<String> heldOut = seen();
        assertThat(heldOut).hasSize(6);
        // As after an upgrade, the run's rule now chooses other rows than its snapshot has.
        Path stored = Path.of(model, "recipe.yaml");
        Files.writeString(stored, Files.readString(stored).replace("count: 6", "count: 20"));
        assertThat(stored).content().contains("count: 20");
        greedy(
                SharedSpark.MASTER,
                Files.write(folder.resolve("grown.jsonl"), rows(0, 80)).toString());
        assertThat(seen()).hasSize(46).containsAll(heldOut);
        greedy(
                SharedSpark.MASTER,
                Files.write(folder.resolve("head.jsonl"), rows(0, 9)).toString());
        assertThat(seen()).isNotEmpty().isSubsetOf(heldOut);
    }

    @Test
    void aSearchIsGuidedOnlyByItsOwnReward() throws IOException {
        succeed(
                SharedSpark.MASTER,
                "--task=" + folder.resolve("test.jsonl"),
                "--reward=" + folder.resolve("recorder.py"),
                "--samples=1",
                "--max-tokens=4",
                "--sampler={type: best-of-n, n: 3}",
                "--sampler-reward=finished");

        assertThat(seen()).hasSize(4);
    }

    private Waggle.Outcome greedy(String master, String task, String... more) {
        Stream<String> flags = Stream.of(
                "--task=" + task,
                "--reward=" + folder.resolve("recorder.py"),
                "--samples=1",
                "--temperature=0",
                "--max-tokens=8");
        return succeed(master, Stream.concat(flags, Stream.of(more)).toArray(String[]::new));
    }

    private Waggle.Outcome succeed(String master, String... options) {
        Stream<String> command = Stream.concat(Stream.of("evaluate", model), Stream.of(options));
        Waggle.Outcome outcome = Waggle.spark(master, command.toArray(String[]::new));
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return outcome;
    }

    /** Returns the pairs of prompt and completion since the last call, sorted. */
    private List<String> seen() throws IOException {
        Path file = folder.resolve("seen.jsonl");
        List<String> lines = Files.readAllLines(file).stream().sorted().toList();
        Files.delete(file);
        return lines;
    }
}
