package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.warning.WarningKind;

/** Warnings reach the run's files and its summary, and stop a strict run. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class WarningsIT {
    private static final String RECIPE = """
            name: sums
            models: {policy: {type: random-llama, alphabet: "0123456789+=", hidden-size: 16, intermediate-size: 16, layers: 1, heads: 2, key-value-heads: 1, max-positions: 16}}
            task: {path: '%s', held-out: 0}
            engine: {lanes: 1, rollout-lanes: 1, threads-per-lane: 1, threads-per-rollout-lane: 1}
            phases: [{type: sft, steps: 2, batch-size: 4}]
            """;
    private static final String[] UNREWARDED_RL = {
        "--set", "rewards={correct: exact-match}",
        "--set",
                "task={type: addition, min-operand: 400, max-operand: 499, max-sum: 999, prompt: '{a}+{b}=', held-out: 0}",
        "--set", "phases=[{type: grpo, steps: 8, problems: 2, allocator: 2, sampler: {settings: {max-tokens: 1}}}]"
    };

    @TempDir
    Path folder;

    private String recipe = "";
    private Path run = Path.of("");

    @BeforeEach
    void writeRecipe() throws IOException {
        recipe = Files.writeString(folder.resolve("sums.yaml"), RECIPE.formatted(folder.resolve("sums.jsonl")))
                .toString();
        run = folder.resolve("run");
        writeRows("");
    }

    private void writeRows(String furtherColumn) throws IOException {
        Files.write(
                folder.resolve("sums.jsonl"),
                IntStream.range(0, 8)
                        .mapToObj(i -> "{\"prompt\": \"%d+1=\", \"completion\": \"%d\"%s}"
                                .formatted(i, i + 1, furtherColumn.formatted(i)))
                        .toList());
    }

    private void writeRowsWithAnUnreadCritique() throws IOException {
        writeRows(
                ", \"critique\": \"Ann had %d apples in her basket,\\u2028and then she found one more under the old tree.\"");
    }

    private Waggle.Outcome train(String... options) {
        List<String> arguments = new ArrayList<>(List.of("train", recipe, "--run", run.toString()));
        arguments.addAll(List.of(options));
        return Waggle.spark("local[2]", arguments.toArray(String[]::new));
    }

    private static String[] plus(String[] first, String... more) {
        List<String> all = new ArrayList<>(List.of(first));
        all.addAll(List.of(more));
        return all.toArray(String[]::new);
    }

    @Test
    void aWarningIsStoredOnceAndRepeatedInTheSummaryAndTheReport() throws IOException {
        writeRowsWithAnUnreadCritique();

        Waggle.Outcome first = train();
        Waggle.Outcome again = train("--resume", "auto");

        assertThat(first.out())
                .containsSubsequence("hint: ", "critique", "Done: sums", "warning     [unread-columns] ", "critique");
        assertThat(again.out()).containsSubsequence("Already finished", "[unread-columns]");
        assertThat(Files.readAllLines(run.resolve("warnings.jsonl")))
                .singleElement()
                .asString()
                .contains("\"name\":\"unread-columns\"", "critique", "\"step\":0");
        assertThat(Files.readString(run.resolve("report.html"))).containsSubsequence("<h1>", "unread-columns", "<svg");
    }

    @Test
    void aStrictRunThatStopsBeforeTrainingStartsAfreshOnceItsDataAreFixed() throws IOException {
        writeRowsWithAnUnreadCritique();

        Waggle.Outcome stopped = train("--strict");

        assertThat(stopped.code()).isEqualTo(2);
        assertThat(stopped.err())
                .contains("--allow-warnings unread-columns", "critique")
                .doesNotContain("\tat ");
        assertThat(run.resolve("metrics.jsonl")).doesNotExist();

        writeRows("");
        Waggle.Outcome fixed = train("--strict");

        assertThat(fixed.code()).as(fixed.err()).isZero();
        assertThat(run.resolve("warnings.jsonl")).doesNotExist();
    }

    @Test
    void aMisspelledLoraModuleStopsANewRunButNotOneThatHasBegun() {
        Path model =
                Path.of("../executor/src/test/resources/golden/models/qwen3").toAbsolutePath();
        String[] misspelled = {
            "--set", "models={policy: {path: '%s', adapter: {type: lora, modules-to-save: [v_prj]}}}".formatted(model)
        };

        Waggle.Outcome stopped = train(misspelled);

        assertThat(stopped.code()).isEqualTo(2);
        assertThat(stopped.err())
                .contains("Cannot start the run", "v_prj", "--allow-warnings unknown-lora-targets")
                .doesNotContain("\tat ");
        assertThat(run.resolve("recipe.yaml")).doesNotExist();

        assertThat(train(plus(misspelled, "--allow-warnings", "unknown-lora-targets"))
                        .code())
                .isZero();
        Waggle.Outcome resumed = train(plus(misspelled, "--resume", "auto"));

        assertThat(resumed.code()).as(resumed.err()).isZero();
    }

    @Test
    void anAllowedWarningIsStillStored() throws IOException {
        writeRowsWithAnUnreadCritique();

        Waggle.Outcome outcome = train("--set", "warnings={strict: true, allow: [unread-columns]}");

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(run.resolve("warnings.jsonl")).content().contains("unread-columns");
    }

    @Test
    void aWarningDuringTrainingStopsAStrictRunUntilItIsAllowed() throws IOException {
        Waggle.Outcome stopped = train(plus(UNREWARDED_RL, "--strict"));
        int finished = new RunFiles(run).metrics().size();
        Waggle.Outcome restarted = train(plus(UNREWARDED_RL, "--strict", "--resume", "auto"));

        assertThat(stopped.code()).isEqualTo(2);
        assertThat(finished).as(stopped.err()).isBetween(1, 7);
        assertThat(run.resolve("report.html")).content().contains("<h2>Warnings</h2>");
        assertThat(restarted.code()).isEqualTo(2);
        assertThat(restarted.out()).contains("resuming after step " + finished);
        assertThat(new RunFiles(run).metrics()).hasSize(finished);

        String all = String.join(",", WarningKind.names());
        Waggle.Outcome allowed = train(plus(UNREWARDED_RL, "--strict", "--allow-warnings", all, "--resume", "auto"));

        assertThat(allowed.code()).as(allowed.err()).isZero();
        assertThat(allowed.out()).contains("8 steps", "[no-update] phase grpo made no update");
    }

    @Test
    void aMisspelledNameIsRefusedBeforeTheRunStarts() {
        Waggle.Outcome outcome = train("--strict", "--allow-warnings", "unread-colums");

        assertThat(outcome.code()).isEqualTo(2);
        assertThat(outcome.err()).contains("unread-colums", "must be the name of a warning");
        assertThat(run).doesNotExist();
    }

    @Test
    void checkLeadsWithItsFindingsAndItsOutputIsARecipe() throws IOException {
        writeRowsWithAnUnreadCritique();

        Waggle.Outcome checked = Waggle.spark("local[2]", "check", recipe);
        String copy =
                Files.writeString(folder.resolve("copy.yaml"), checked.out()).toString();
        Waggle.Outcome strict = Waggle.spark("local[2]", "check", recipe, "--strict");

        assertThat(checked.out())
                .startsWith("# data: 8 rows")
                .containsSubsequence(
                        "# example of",
                        "# Warnings: unread-columns\n# hint: ",
                        "# Memory: fits",
                        "\nname: sums\n",
                        "# Plan");
        assertThat(Waggle.spark("local[2]", "check", copy).code()).isZero();
        assertThat(strict.code()).isEqualTo(2);
        assertThat(strict.out()).contains("# Plan");
        assertThat(strict.err()).contains("[unread-columns]");
    }
}
