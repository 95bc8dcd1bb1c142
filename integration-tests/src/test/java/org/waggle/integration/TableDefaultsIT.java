package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.data.Seed;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.run.resolve.UnfinishedRun;
import org.waggle.driver.table.TableModel;

/** What a run does with a table if its recipe states no length, no limit and no rule for checkpoints. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class TableDefaultsIT {
    private static final String RECIPE = """
            models:
              policy: {type: random-llama, alphabet: "0123456789+=", hidden-size: 32, intermediate-size: 32, heads: 2,
                       key-value-heads: 1, layers: 1, max-positions: 1000000}
            task: '%s'
            engine: {lanes: 1, precision: float32}
            %s
            """;
    private static final String GRPO = "{type: grpo, steps: %d, problems: 2, sampler: {settings: {max-tokens: 1}}}";

    @TempDir
    private Path folder;

    private RunFiles run() {
        return new RunFiles(folder.resolve("run"));
    }

    private Waggle.Outcome train(int rows, IntFunction<String> answer, String keys, String... flags)
            throws IOException {
        Path table = Files.write(
                folder.resolve("rows.jsonl"),
                IntStream.range(0, rows)
                        .mapToObj(n -> "{\"prompt\": \"%d+1=\", \"answer\": \"%s\"}".formatted(n, answer.apply(n)))
                        .toList());
        Path recipe = Files.writeString(folder.resolve("my.yaml"), RECIPE.formatted(table, keys));
        Stream<String> command =
                Stream.of("train", recipe.toString(), "--run", run().root().toString());
        return Waggle.spark(
                SharedSpark.MASTER, Stream.concat(command, Stream.of(flags)).toArray(String[]::new));
    }

    @Test
    @Tag("slice")
    void aSmallTableGetsTenPassesAndYieldsItsLowestValidationLoss() throws IOException {
        // Answers that cannot be derived from their prompts, so the model can only overfit.
        IntFunction<String> noise =
                n -> String.valueOf(Math.floorMod(new Seed(n).at("answer").bits(), 100_000));

        Waggle.Outcome outcome =
                train(80, noise, "phases: [sft]", "--set", "task.held-out=16", "--learning-rate", "0.03");

        assertThat(outcome.out()).as(outcome.err()).contains("length of sft: 20 steps, 10.00 passes over 64 rows");
        List<MetricsLine> evaluated = run().metrics().stream()
                .filter(line -> line.number("eval/loss").isPresent())
                .toList();
        int best = evaluated.stream()
                .min(Comparator.comparingDouble(line -> line.number("eval/loss").orElseThrow()))
                .orElseThrow()
                .step();
        assertThat(evaluated).hasSize(10);
        assertThat(run().checkpoints()).containsExactly(best, 20);
        assertThat(run().checkpoint(20).resolve("manifest.json"))
                .content()
                .containsPattern("\"result\\w*\" ?: ?" + best + "\\b");
        assertThat(outcome.out() + outcome.err()).doesNotContain("overfitting");
    }

    @Test
    void theLastModelOfEachPhaseIsKept() throws IOException {
        String keys =
                "rewards: random\nevaluators: {}\nphases: [{type: sft, steps: 3}, %s]".formatted(GRPO.formatted(3));

        Waggle.Outcome outcome = train(10, String::valueOf, keys);

        assertThat(run().checkpoints()).as(outcome.err()).containsExactly(3, 6);
    }

    @Test
    void rowsOfAnyLengthThatTheModelReadsAreTrainedOn() throws IOException {
        Waggle.Outcome outcome =
                train(10, n -> "1".repeat(n == 0 ? 1500 : 1), "phases: [{type: sft, steps: 1, batch-size: 10}]");

        assertThat(outcome.out()).as(outcome.err()).contains("10 rows: 10 to train on");
        assertThat(run().metrics().get(0).number("num_tokens").orElseThrow()).isGreaterThan(1500);
    }

    @Test
    void aRowThatExceedsTheMemoryStopsTheRunWithALengthThatFits() throws IOException {
        Waggle.Outcome outcome = train(
                10,
                n -> "1".repeat(n == 0 ? 900_000 : 1),
                "phases: [sft]",
                "--set",
                "models.policy.intermediate-size=262144");

        assertThat(outcome.err())
                .containsPattern("for its longest row, of 900,00\\d tokens, it needs .*task.max-tokens=\\d+")
                .doesNotContain("\tat ");
        assertThat(run().root().resolve("recipe.yaml")).doesNotExist();
    }

    @Test
    void theDataOfALaterPhaseCanStopTheRunBeforeItsFirstStep() throws IOException {
        Path rows = Files.writeString(
                folder.resolve("later.jsonl"),
                IntStream.range(0, 40)
                        .mapToObj("{\"prompt\": \"1+1=\", \"answer\": \"%d\"}\n"::formatted)
                        .collect(Collectors.joining()));
        String later = "{type: grpo, steps: 1, task: {path: %s, held-out: 0}}".formatted(rows);

        Waggle.Outcome outcome = train(
                10, String::valueOf, "rewards: exact-match\nphases: [{type: sft, steps: 1}, %s]".formatted(later));

        assertThat(outcome.err()).contains("Cannot start the run", "repeated-prompts");
        assertThat(run().root().resolve("recipe.yaml")).doesNotExist();
    }

    @Test
    void aRunWithoutAnyUpdateFailsAndKeepsItsReport() throws IOException {
        String keys = "rewards: exact-match\nphases: [%s]".formatted(GRPO.formatted(6));

        Waggle.Outcome outcome = train(10, n -> "11111", keys);

        assertThat(outcome.code()).isNotZero();
        assertThat(outcome.err()).contains("the model is unchanged, since phase grpo made no update");
        assertThat(run().root().resolve("report.html")).exists();
        assertThat(run().steps()).hasSize(6);
        assertThatThrownBy(() -> UnfinishedRun.refuse(
                        new Storage(new Configuration()), run().root().toString()))
                .hasMessageContaining("the run failed without any update");
    }

    @Test
    void aRunThatHarmsItsModelFailsAndOnlyANamedCheckpointIsExported() throws IOException {
        Waggle.Outcome outcome = train(
                40, String::valueOf, "phases: [{type: sft, steps: 5}]", "--set=task.held-out=8", "--learning-rate=3");
        Waggle.Outcome refused = Waggle.run("export", run().root().toString(), "--out", folder + "/refused");
        String best = run().checkpoint(run().checkpoints().get(0)).toString();

        assertThat(outcome.code()).isNotZero();
        assertThat(outcome.err())
                .containsPattern(
                        "worse than the starting model, since eval/loss was [\\d.]+ before training and [\\d.]+")
                .contains("name " + best, "checkpoints.result=last");
        assertThat(run().checkpoints()).contains(5);
        assertThat(refused.err()).contains("the run failed, since its result is worse than the starting model");
        assertThat(Waggle.run("export", best, "--out", folder + "/accepted").code())
                .isZero();
    }

    @Test
    void aPhaseWhoseCompletionsAreAllCutOffStopsEarlyAndResumesIfAllowed() throws IOException {
        // SFT teaches the model to write on, and top-k excludes an end by chance.
        String keys = """
                rewards: exact-match
                phases:
                  - {type: sft, steps: 5, optimizer: {learning-rate: 0.01}}
                  - {type: grpo, steps: 12, problems: 2, sampler: {settings: {max-tokens: 2, top-k: 1}}}""";
        IntFunction<String> answer = n -> "1".repeat(399);

        Waggle.Outcome stopped = train(10, answer, keys);
        int steps = run().steps().size();
        Waggle.Outcome allowed = train(10, answer, keys, "--resume=auto", "--allow-warnings=no-update");

        assertThat(stopped.err())
                .contains("phase grpo: its first 10 steps made no update", "raise max-tokens above 2")
                .contains("--allow-warnings no-update");
        assertThat(steps).isEqualTo(15);
        assertThat(allowed.code()).as(allowed.err()).isZero();
        assertThat(allowed.out()).contains("resuming after step 15");
    }

    @Test
    void inferenceAllowsForLongRowsOnlyIfAPhaseImitatedThem() throws IOException {
        IntFunction<String> answer = n -> "1".repeat(399);
        String keys = "rewards: exact-match\nphases: [%s]";

        train(10, answer, keys.formatted(GRPO.formatted(1)));
        int sampled = limit();
        Files.move(run().root(), folder.resolve("earlier"));
        train(10, answer, keys.formatted("{type: sft, steps: 1}, " + GRPO.formatted(1)));

        assertThat(List.of(sampled, limit())).containsExactly(1, 500);
    }

    @Test
    void rlAllowsForTheCompletionsThatItsModelHasLearned() throws IOException {
        train(10, n -> "1".repeat(799), "phases: [{type: sft, steps: 1}]");

        Waggle.Outcome shown = Waggle.run(
                "check", "--model", run().root().toString(), "--data", folder + "/rows.jsonl", "--reward", "math");

        assertThat(shown.out()).as(shown.err()).contains("max-tokens: 1000 (as in the model's training)");
    }

    @Test
    void rlAllowsForTheCompletionsOfAnEarlierPhaseInTheSameWay() throws IOException {
        String keys = """
                rewards: random
                evaluators: {}
                phases: [{type: sft, steps: 1}, {type: grpo, steps: 1, problems: 1, sampler: {settings: {stop: ["1"]}}}]""";

        Waggle.Outcome trained = train(10, n -> "1".repeat(799), keys);
        Waggle.Outcome shown = Waggle.run("check", folder.resolve("my.yaml").toString());
        Waggle.Outcome edited = train(10, n -> "1".repeat(799), keys + "\nseed: 1", "--resume=auto");

        assertThat(trained.code()).as(trained.err()).isZero();
        assertThat(run().root().resolve("recipe.yaml")).content().contains("max-tokens: 1000");
        assertThat(shown.out()).as(shown.err()).contains("max-tokens: 1000 (as in the model's training)");
        assertThat(edited.code()).as(edited.err()).isZero();
    }

    @Test
    void aPhasesOwnRowsLoseTheQuestionsThatTheRunHoldsOut() throws IOException {
        String own = "{type: sft, steps: 1, task: {path: %s/rows.jsonl, held-out: 0}}".formatted(folder);

        Waggle.Outcome outcome = train(
                20,
                String::valueOf,
                "rewards: random\nphases: [%s, %s]".formatted(own, GRPO.formatted(1)),
                "--set",
                "task.held-out=6");

        assertThat(outcome.out())
                .as(outcome.err())
                .contains("20 rows: 14 to train on, 0 held out, 6 dropped as held out elsewhere");
    }

    @Test
    void aPhaseThatOnlySamplesKeepsTheHeldOutQuestions() throws IOException {
        String own =
                "{type: sample, steps: 1, problems: 2, sampler: {settings: {max-tokens: 1}}, task: {path: %s/rows.jsonl, held-out: 0}}"
                        .formatted(folder);

        Waggle.Outcome outcome =
                train(20, String::valueOf, "rewards: random\nphases: [%s]".formatted(own), "--set", "task.held-out=6");

        assertThat(outcome.out()).as(outcome.err()).contains("20 rows: 20 to train on");
    }

    private int limit() {
        TableModel trained = TableModel.open(SharedSpark.session(), run().root().toString());
        return Objects.requireNonNull(trained.model().limits()).maxTokens();
    }
}
