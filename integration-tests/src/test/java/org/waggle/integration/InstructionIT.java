package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.driver.table.TableModel;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.score.reward.judge.ChatServer;
import org.waggle.ml.PolicyModel;
import org.waggle.ml.RewardEvaluator;

/** An instruction reaches every prompt, and every model that judges the completions. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class InstructionIT {
    private static final Path MODELS = Path.of("../driver/src/test/resources/reward-models")
            .toAbsolutePath()
            .normalize();
    private static final String RECIPE = """
            models: {policy: '%s'}
            task: {path: '%s', held-out: 0}
            rewards: {judge: %s, model: {type: model, model: '%s'}}
            engine: {lanes: 1, rollout-lanes: 1, precision: float32}
            evaluators: {}
            phases: [{type: grpo, steps: 1, problems: 2, sampler: {settings: {max-tokens: 2}}}]
            """;

    @TempDir
    private Path folder;

    /** Returns the completions of a run with the reward model's scores. */
    private List<Row> rollouts(String name, String columns, ChatServer judge, String setting) throws IOException {
        String rows = IntStream.range(0, 2)
                .mapToObj(i -> "{%s\"prompt\": \"%d cats\"}\n".formatted(columns, i))
                .collect(Collectors.joining());
        Path data = Files.writeString(folder.resolve(name + ".jsonl"), rows);
        Path recipe = Files.writeString(
                folder.resolve(name + ".yaml"),
                RECIPE.formatted(MODELS.resolve("base"), data, judge.judge(""), MODELS.resolve("one-label")));
        Path run = folder.resolve(name);
        Waggle.Outcome outcome = Waggle.run("train", recipe.toString(), "--run=" + run, setting);
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return SharedSpark.session()
                .read()
                .parquet(run.resolve("rollouts").toString())
                .selectExpr("prompt", "completion", "round(rewards['model'], 4)")
                .collectAsList();
    }

    @Test
    void judgesReadAnInstructionAsTheyDoAColumnOfSystemMessages() throws IOException {
        try (ChatServer judge = ChatServer.saying(asked -> "yes")) {
            List<Row> instructed = rollouts("instructed", "", judge, "--instruction=In French.");

            assertThat(judge.texts()).isNotEmpty().allMatch(text -> text.contains("System: In French.\n\nUser: "));
            assertThat(rollouts("column", "\"system\": \"In French.\", ", judge, "--instruction=In French."))
                    .containsExactlyInAnyOrderElementsOf(instructed);
        }
    }

    @Test
    void aJudgeOfAnEvaluationReadsTheInstruction() throws IOException {
        Path rows = Files.writeString(folder.resolve("rows.jsonl"), "{\"prompt\": \"Two cats\"}");
        try (ChatServer judge = ChatServer.saying(asked -> "yes")) {
            Waggle.Outcome outcome = Waggle.run(
                    "evaluate",
                    MODELS.resolve("base").toString(),
                    "--data=" + rows,
                    "--reward=" + judge.judge(""),
                    "--system=In French.",
                    "--max-tokens=2");

            assertThat(judge.texts())
                    .as(outcome.err())
                    .singleElement()
                    .asString()
                    .contains("System: In French.\n\nUser: Two cats");
        }
    }

    @Test
    void aJudgeOfTheRewardEvaluatorReadsTheInstruction() throws IOException {
        Dataset<Row> answered = new PolicyModel()
                .setSource(MODELS.resolve("base").toString())
                .setInstruction("In French.")
                .setMaxTokens(2)
                .transform(SharedSpark.session().sql("SELECT 'Two cats' AS prompt"));
        try (ChatServer judge = ChatServer.saying(asked -> "yes")) {
            new RewardEvaluator().setReward(judge.judge("")).evaluate(answered);

            assertThat(judge.texts()).singleElement().asString().contains("System: In French.\n\nUser: Two cats");
        }
    }

    @Test
    void anInstructionForTrainingPrecedesARowsSystemMessage() throws IOException {
        Path rows = Files.writeString(
                folder.resolve("rows.jsonl"),
                "{\"system\": \"Be brief.\", \"prompt\": \"Hi\", \"completion\": \"Salut\"}");

        Waggle.Outcome outcome = Waggle.run(
                "check",
                "--method=sft",
                "--model=" + MODELS.resolve("base"),
                "--data=" + rows,
                "--instruction=In French.");

        assertThat(outcome.out()).as(outcome.err()).contains("In French.\\n\\nBe brief.");
    }

    @Test
    void anInstructionForInferencePrecedesARowsSystemMessage() {
        TableModel model =
                TableModel.open(SharedSpark.session(), MODELS.resolve("base").toString());
        String chat = "{'messages':[{'role':'system','content':'Be brief.'},{'role':'user','content':'Hi'}]}";
        Problem problem = new Problem("id", "Hi", new Chat(chat.replace('\'', '"')), "", Map.of());

        assertThat(TokenizerCache.prompts(model.instructed("In French.").model().spec())
                        .text(problem))
                .contains("In French.\n\nBe brief.");
    }
}
