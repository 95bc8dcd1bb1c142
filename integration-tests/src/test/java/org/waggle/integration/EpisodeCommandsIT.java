package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.data.Action;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Problem;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.storage.Json;
import org.waggle.driver.table.RunTables;
import org.waggle.driver.train.store.RolloutTable;
import org.waggle.executor.prompt.task.Query;
import org.waggle.ml.PolicyModel;

/** Episodes outside the training loop: in commands, DataFrames and the report. */
@Tag("slow")
@ExtendWith(SharedSpark.class)
class EpisodeCommandsIT {
    private static final String MODEL = VllmRuns.MODEL.toString();
    private static final String ADDER = "--set=environment=adder";

    private final Path folder;
    private final String recipe;

    EpisodeCommandsIT(@TempDir Path folder) throws IOException {
        this.folder = folder;
        VllmRuns.in(folder);
        this.recipe = Waggle.recipe(
                folder,
                "tiny-episodes.yaml",
                "DATA",
                folder.resolve("chats.jsonl").toString());
    }

    private static Waggle.Outcome succeeded(Waggle.Outcome outcome) {
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return outcome;
    }

    private static Waggle.Outcome onSpark(String... arguments) {
        return Waggle.spark(SharedSpark.MASTER, arguments);
    }

    private static void assertRefused(Waggle.Outcome outcome, String message) {
        assertThat(outcome.code()).isEqualTo(2);
        assertThat(outcome.err()).containsOnlyOnce(message).doesNotContain("\tat ");
    }

    private String data(String... rows) throws IOException {
        return "--set=task={path: %s, held-out: 0}".formatted(Files.write(folder.resolve("rows.jsonl"), List.of(rows)));
    }

    @Test
    void playPrintsAnEpisodeAndNeedsNoModel() {
        Waggle.Outcome played = Waggle.run(
                "play",
                recipe,
                ADDER,
                "--set=models=no/such-model",
                "--prompt=2+3?",
                "--action=add(a=2, b=3)",
                "--action=sub(a=2)",
                "--action=5",
                "--action=late");

        assertThat(succeeded(played).out()).isEqualToNormalizingNewlines("""
            schema add: {"name":"add","description":"a + b","parameters":{"properties":{"a":{},"b":{}}}}
            user: 2+3?\s
            call: add {"a":2,"b":3}
            tool add: 5
            call: sub {"a":2}
            tool sub (error): Error: unknown tool sub; available: add
            assistant: 5
            final reward: done 1
            end: terminated after 3 turns
            """);
        assertRefused(Waggle.run("play", "adder", "--prompt=locked", "--action=x"), "Cannot open the adder");
        assertRefused(Waggle.run("play", "adder", "--prompt=x", "--expert"), "environment Adder has no expert");
        assertRefused(Waggle.run("play", "{environment: adder, episode: {}}", "--prompt=x"), "Unknown key: episode");
    }

    @Test
    void playEndsAtAMalformedCallIfTheRecipeSaysSo() {
        String ending = "{environment: adder, episodes: {malformed-calls: end}}";

        assertThat(succeeded(Waggle.run("play", ending, "--prompt=2+3?", "--action=add {"))
                        .out())
                .containsSubsequence("assistant: add {", "end: terminated");
    }

    @Test
    void aRunIsInspectedAndEvaluatedWithItsEnvironment() throws IOException {
        String run = folder.resolve("run").toString();
        assertThat(succeeded(onSpark("train", recipe, "--steps=1", "--run", run))
                        .out())
                .containsPattern("prompt \\(\\d+ tokens\\): .*Start at \\d.<\\|im_end\\|>");

        assertThat(succeeded(onSpark("evaluate", run)).out()).containsPattern("held-out/episodes/turns +3");
        assertThat(succeeded(onSpark("play", run, "--held-out", "--expert")).out())
                .containsSubsequence(
                        "assistant: 0", "user: Counted 1.", "turn reward: brevity 0.5", "final reward: finished 1");
        // 2 problems of 4 samples, with 3 turns each.
        assertThat(succeeded(onSpark("rollouts", run, "SELECT count(*), max(turn), max(end_reason) FROM turns"))
                        .out())
                .containsPattern("24\\| +3\\| +terminated");
        assertThat(new RunTables(SharedSpark.session(), run)
                        .turns()
                        .where("turn = turn_count")
                        .count())
                .isEqualTo(8);
        assertThat(Files.readString(Path.of(run, "report.html")))
                .containsSubsequence(
                        "Before training",
                        "<b>turn reward</b> brevity",
                        "Turns and tool calls",
                        "One training group",
                        "<b>end</b> terminated after 3 turns");
        succeeded(Waggle.run("audit", run));
        assertItsEnvironmentIsLoadedOnlyOnRequest(run);
    }

    private void assertItsEnvironmentIsLoadedOnlyOnRequest(String run) {
        assertRefused(Waggle.run("generate", run, "Hi"), "with the environment counter; add --environment " + run);
        String export = run + "-export";
        succeeded(Waggle.run("export", run, "--out", export));
        assertRefused(Waggle.run("generate", export, "Hi"), "Missing value: --environment");
        assertRefused(
                onSpark("evaluate", export, "--task=" + folder.resolve("chats.jsonl"), "--reward=random"),
                "Missing value: --environment");
        succeeded(Waggle.run("generate", export, "Hi", "--environment=none", "--max-tokens=2"));
        assertThat(succeeded(Waggle.run("generate", run, "Hi", "--environment=none", "--max-tokens=2"))
                        .out())
                .doesNotContain("Start at ");
        assertThat(succeeded(Waggle.run("generate", run, "--environment", run, "Hi"))
                        .out())
                .containsSubsequence(
                        "user: Hi Start at ", "assistant: ", "user: Counted ", "end: terminated after 3 turns");
        String[] evaluate = {
            "evaluate",
            MODEL,
            "--task=" + folder.resolve("chats.jsonl"),
            "--environment",
            run,
            "--samples=1",
            "--problems=2",
            "--reward=environment"
        };
        assertThat(succeeded(onSpark(evaluate)).out())
                .containsPattern("episodes/turns +3")
                .containsPattern("pass@1 +1");
    }

    @Test
    void anEnvironmentThatCannotWorkLeavesNoRun() throws IOException {
        String run = "--run=" + folder.resolve("run");
        String locked = data("{\"prompt\": \"locked\"}");

        assertRefused(
                onSpark("train", recipe, run, ADDER, locked, "--set=phases.rl.failed-rewards=drop"),
                "Cannot open the adder");
        assertRefused(onSpark("train", recipe, run, "--set=environment=none"), "Missing value: environment");
        assertRefused(onSpark("train", Waggle.tiny(folder), run, ADDER), "the model has no chat template");
        assertRefused(
                onSpark(
                        "train",
                        recipe,
                        run,
                        "--set=environment=maze",
                        "--set=rewards={won: {type: environment, name: sucess}}"),
                "name of the reward environment: sucess (the environment returns success)");
        assertRefused(
                onSpark(
                        "train",
                        recipe,
                        run,
                        "--set=environment={type: sql, tables: [shop]}",
                        "--set=rewards={won: environment}"),
                "this environment returns no rewards");
        assertThat(folder.resolve("run/recipe.yaml")).doesNotExist();
    }

    @Test
    void checkShowsWhatTheModelSeesAndAcceptsRowsThatTheEnvironmentCompletes() throws IOException {
        String blank = data("{\"prompt\": \"\", \"level\": 1}", "{\"prompt\": \"\", \"level\": 2}");

        assertThat(succeeded(onSpark("check", recipe, blank, "--set=environment={type: adder, ignores-seed: true}"))
                        .out())
                .contains("2 to train on", "ignores the seed", "schemas go into the system prompt")
                .containsPattern("prompt \\(\\d+ tokens\\): .*a \\+ b")
                .doesNotContain("leaves out");
        assertThat(succeeded(onSpark("check", recipe, blank, "--set=phases=[sft]"))
                        .out())
                .containsSubsequence("Start at ", "[[0<|im_end|>]]", "Counted 1.", "[[1<|im_end|>]]")
                .doesNotContain("ignores the seed");
        assertRefused(onSpark("check", recipe, blank, "--set=phases=[sft]", ADDER), "environment Adder has no expert");
    }

    @Test
    void transformRunsAnEpisodeForEachRowAndExplainsFailures() throws IOException {
        Dataset<Row> table =
                SharedSpark.session().sql("VALUES ('locked', 1), ('Hi', 7), (NULL, 2) AS rows(question, level)");
        PolicyModel model =
                new PolicyModel().setSource(MODEL).setEnvironment("adder").setMaxTokens(4);

        Dataset<Row> result = model.transform(table);
        List<Row> rows = result.selectExpr(
                        "prediction",
                        "prediction_reason",
                        "prediction_episode.end",
                        "get(prediction_episode.turns, 0).action.text",
                        "prediction_episode.opening")
                .collectAsList();

        assertThat(result.schema()).isEqualTo(model.transformSchema(table.schema()));
        assertThat(rows).extracting(row -> row.isNullAt(0)).containsExactly(true, false, true);
        assertThat(rows).extracting(row -> row.getString(2)).containsExactly("failed", "terminated", null);
        assertThat(rows.get(0).getString(1)).startsWith("Cannot open the adder");
        assertThat(rows.get(1).getString(0)).isEqualTo(rows.get(1).getString(3));
        assertThat(Json.parse(rows.get(1).getString(4))
                        .at("/messages/0/content")
                        .asText())
                .isEqualTo("Hi {\"level\":7,\"question\":\"Hi\"}");
        assertThat(rows.get(2).getString(1)).isEqualTo("no text");

        model.save(folder.resolve("saved").toString());
        assertThat(PolicyModel.load(folder.resolve("saved").toString())
                        .transformSchema(table.schema())
                        .fieldNames())
                .endsWith("prediction", "prediction_reason");
        assertThatThrownBy(() -> model.setReplyCol("question").transform(table))
                .hasMessageContaining("cannot be combined with an environment");
    }

    @Test
    void turnsCountsErrorsByToolAndKeepsEpisodesWithoutATurn() {
        Trajectory.Turn turn = new Trajectory.Turn(
                new Action("", List.of(new ToolCall("a", "{}"), new ToolCall("b", "{}"))),
                List.of(Observation.result("a", "1"), Observation.error("b", "no")),
                Map.of("r", 0.5));
        String rollouts = "SELECT * FROM (%s) UNION ALL SELECT * FROM (%s)".formatted(row(turn, turn), row());

        assertThat(query(
                        rollouts,
                        "SELECT name, count_if(failed) FROM turns LATERAL VIEW inline(observations) o GROUP BY name"))
                .containsExactlyInAnyOrder("[a,0]", "[b,2]");
        assertThat(query(
                        rollouts,
                        "SELECT turn, turn_count, tool_calls[1].name, turn_rewards.r, end_reason, failure FROM turns"))
                .containsExactlyInAnyOrder(
                        "[1,2,b,0.5,failed,why]", "[2,2,b,0.5,failed,why]", "[0,0,null,null,failed,why]");
    }

    private static String row(Trajectory.Turn... turns) {
        Trajectory episode = new Trajectory(
                Chats.tree(Chats.of(new Problem("p", "p", "", Map.of()))),
                List.of(turns),
                Map.of(),
                Trajectory.End.FAILED,
                "why");
        String empty = RolloutTable.noRows().replace(" WHERE false", "");
        return empty.replace(
                "'{}'", "to_json(named_struct('extra', map('episode', '%s')))".formatted(Json.line(episode)));
    }

    private static Stream<String> query(String rollouts, String sql) {
        return SharedSpark.session().sql(Query.over(rollouts, sql)).collectAsList().stream()
                .map(Row::toString);
    }
}
