package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.spark.SparkContext;
import org.apache.spark.api.java.function.FilterFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.util.LongAccumulator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.resolve.StoredPrompts;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.executor.model.SavedSettings;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.ml.PolicyEvaluation;
import org.waggle.ml.PolicyModel;
import org.waggle.ml.RewardEvaluator;

/** Inference and evaluation give a model and its rewards a row as its training did. */
@Tag("slow")
@ExtendWith(SharedSpark.class)
class TrainedReadingIT {
    private static final String MODEL = VllmRuns.MODEL.toString();

    @TempDir
    private Path folder;

    private static Dataset<Row> table(String values) {
        return SharedSpark.session().sql("VALUES " + values);
    }

    /** Seeds come from the prompts, so equal weights write equal texts only for equal prompts. */
    private static PolicyModel sampling(String source) {
        return new PolicyModel().setSource(source).setTemperature(1).setMaxTokens(6);
    }

    private PolicyModel trainedOn(Map<String, String> columns, Map<String, String> extract) throws IOException {
        Path copy = folder.resolve("model");
        RunFiles.copyOf(VllmRuns.MODEL, copy);
        Files.writeString(copy.resolve(SavedSettings.COLUMNS_FILE), StoredPrompts.writeColumns(columns, extract, ""));
        return sampling(copy.toString());
    }

    /** Returns a reward that evaluates a Python expression of the first row's arguments. */
    private String reward(String expression) throws IOException {
        String code = """
                def reward(prompts, completions, answer=(None,), **columns):
                    prompt, completion, answer = prompts[0], completions[0], answer[0]
                    return [float(%s)]
                """;
        Path file = Files.writeString(Files.createTempFile(folder, "reward", ".py"), code.formatted(expression));
        return "{own: '%s'}".formatted(file);
    }

    private static List<String> values(Dataset<Row> rows, String expression) {
        return rows.selectExpr(expression).collectAsList().stream()
                .map(row -> String.valueOf(row.get(0)))
                .toList();
    }

    private static List<String> scores(PolicyEvaluation evaluation, Dataset<Row> table) {
        return values(evaluation.evaluate(table).rows(), "coalesce(own.unscored, string(own.scores.own))");
    }

    @Test
    void rewardsReadTheTrainedColumnsUnlessALabelIsNamed() throws IOException {
        PolicyModel model =
                trainedOn(Map.of("prompt", "question", "prompt_input", "body", "answer", "brief"), Map.of());
        Dataset<Row> table = table("('Hi', 'there', '7', '9') AS rows(question, body, brief, solution)");
        String reward = reward("int(answer) * (prompt == 'Hi\\n\\nthere')");
        PolicyEvaluation evaluation = new PolicyEvaluation()
                .add("base", sampling(MODEL))
                .add("own", model)
                .setReward(reward);

        assertThat(values(evaluation.evaluate(table).rows(), "concat(own.scores.own, ' ', own.text = base.text)"))
                .containsExactly("7.0 true");
        assertThat(scores(evaluation.setLabelCol("solution"), table)).containsExactly("9.0");
        assertThat(new RewardEvaluator().setReward(reward).evaluate(model.transform(table)))
                .isEqualTo(7);
    }

    @Test
    void answersNameTheirChoicesAsInTrainingIfTheTableDoesNotShowHow() throws IOException {
        PolicyEvaluation evaluation = new PolicyEvaluation()
                .add(
                        "own",
                        trainedOn(
                                Map.of(
                                        "prompt",
                                        "question",
                                        "prompt_choices",
                                        "choices",
                                        "answer",
                                        "answer",
                                        "answer_from_1",
                                        "answer"),
                                Map.of()))
                .setReward(reward("'ABC'.index(answer)"));
        String rows =
                "('a', array('x', 'y', 'z'), %d), ('b', array('x', 'y', 'z'), 2) AS rows(question, choices, answer)";

        assertThat(scores(evaluation, table(rows.formatted(1)))).containsExactly("0.0", "1.0");
        assertThat(scores(evaluation, table(rows.formatted(0)))).containsExactly("0.0", "2.0");
    }

    @Test
    void anEvaluationStopsWhereTransformWouldLeaveOutAPartOfThePrompt() throws IOException {
        PolicyEvaluation trained = new PolicyEvaluation()
                .add("own", trainedOn(Map.of("prompt", "question", "answer", "answer"), Map.of()))
                .setReward("exact-match");
        Dataset<Row> passages = table("('Ann is 7.', 'How old is Ann?', '7') AS rows(context, question, answer)");
        PolicyEvaluation published =
                new PolicyEvaluation().add("own", sampling(MODEL)).setLabelCol("label");
        Dataset<Row> reviews =
                table("('The soup was cold, and it came late.', 'Good?', 'no') AS rows(review, question, label)");

        assertThatThrownBy(() -> trained.evaluate(passages)).hasMessageContaining("whether column context belongs");
        assertThatThrownBy(() -> published.evaluate(reviews)).hasMessageContaining("whether column review belongs");
        assertThat(trained.setInputCol("question").evaluate(passages).rows().count())
                .isOne();
    }

    @Test
    void whatSftImitatedIsStillTheGroundTruth() throws IOException {
        PolicyEvaluation evaluation = new PolicyEvaluation()
                .add("own", trainedOn(Map.of("prompt", "question", "completion", "solution"), Map.of()))
                .setReward(reward("answer"));

        assertThat(scores(evaluation, table("('Hi', '9') AS rows(question, solution)")))
                .containsExactly("9.0");
    }

    @Test
    void expressionsExtractThePromptAndTheAnswerWhereTheyMatch() throws IOException {
        PolicyModel model = trainedOn(
                Map.of("prompt", "raw", "answer", "raw"), Map.of("prompt", "Q: (\\w+)", "answer", "#### (.+)"));
        Dataset<Row> table = table("('Q: Hi #### 7'), ('Hi') AS rows(raw)");
        String reward = reward("int(answer) * (prompt == 'Hi')");
        String expected = values(sampling(MODEL).transform(table("('Hi') AS rows(question)")), "prediction")
                .get(0);
        PolicyEvaluation evaluation = new PolicyEvaluation()
                .add("base", sampling(MODEL))
                .add("own", model)
                .setReward(reward);

        assertThat(values(model.transform(table), "prediction")).containsExactly(expected, expected);
        assertThat(scores(evaluation, table))
                .containsExactly("7.0", "column 'raw' does not match extract.answer: #### (.+)");
        assertThat(values(evaluation.evaluate(table.limit(1)).rows(), "base.text"))
                .containsExactly(expected);
        assertThat(new RewardEvaluator().setReward(reward).evaluate(model.transform(table.limit(1))))
                .isEqualTo(7);
    }

    @Test
    void anEvaluatorSkipsUnmatchedRowsAndComputesEachRowOnce() throws IOException {
        PolicyModel model = trainedOn(Map.of("prompt", "question", "answer", "answer"), Map.of("answer", "#### (.+)"));
        Dataset<Row> completed =
                model.transform(table("('a', 'None'), ('b', '#### 7'), ('c', '#### 9') AS rows(question, answer)"));
        LongAccumulator computed = SharedSpark.session().sparkContext().longAccumulator();
        Dataset<Row> counted = completed.filter((FilterFunction<Row>) row -> {
            computed.add(1);
            return true;
        });

        assertThat(new RewardEvaluator().setReward(reward("answer")).evaluate(counted))
                .isEqualTo(8);
        assertThat(computed.sum()).isEqualTo(3);
    }

    @Test
    void imagesAreLoadedOnlyForARewardThatMaySeeThem() throws IOException {
        String gone = folder.resolve("gone.png").toString();
        String parts = "array(named_struct('role', 'user', 'content', array(map('type', 'image', 'image', '%s'),"
                + " map('type', 'text', 'text', 'Hi'))))";
        Dataset<Row> listed =
                table("('Hi', '%s', '7', '7') AS rows(question, image, answer, prediction)".formatted(gone));
        Dataset<Row> inParts =
                table("(%s, '7', '7') AS rows(prompt, answer, prediction)".formatted(parts.formatted(gone)));
        RewardEvaluator function = new RewardEvaluator().setReward(reward("1"));

        for (Dataset<Row> table : List.of(listed, inParts)) {
            assertThat(new RewardEvaluator().setReward("exact-match").evaluate(table))
                    .isEqualTo(1);
            assertThatThrownBy(() -> function.evaluate(table)).hasMessageContaining("gone.png");
        }
    }

    @Test
    void aLaterRunInheritsTheExpressionsThatMatchItsColumns() throws IOException {
        trainedOn(Map.of("prompt", "question", "answer", "answer"), Map.of("answer", "So (.+)"));

        assertThat(inherited("question,answer\nOne,So 1\n", "")).isEqualTo(Map.of("answer", "So (.+)"));
        assertThat(inherited("question,answer\nOne,So 1\n", "extract: {}")).isEmpty();
        assertThat(inherited("question,answer\nOne,1\n", "")).isEmpty();
        assertThat(inherited("question,solution\nOne,So 1\n", "")).isEmpty();
    }

    private Map<String, String> inherited(String csv, String keys) throws IOException {
        Path data = Files.writeString(Files.createTempFile(folder, "rows", ".csv"), csv);
        SparkContext spark = SharedSpark.session().sparkContext();
        RunResolutionContext context =
                new RunResolutionContext(new Storage(spark.hadoopConfiguration()), spark.getConf());
        String yaml =
                "{models: '%s', task: {path: '%s', %s}, rewards: math}".formatted(folder.resolve("model"), data, keys);
        return ((RowTask) new RecipeReader(PhasePlugin.components(), context)
                        .read("my.yaml", yaml, List.of())
                        .task())
                .extract();
    }

    @Test
    void aRunAndItsSavedModelKeepTheirExpressions() throws IOException {
        Path data = Files.writeString(folder.resolve("rows.csv"), "question,answer\nQ: One,So #### 1\n");
        String run = folder.resolve("run").toString();
        Waggle.Outcome trained = Waggle.spark(
                SharedSpark.MASTER,
                "train",
                "--method=sft",
                "--model=" + MODEL,
                "--data=" + data,
                "--steps=1",
                "--set=task.extract={prompt: 'Q: (.+)', answer: '#### (.+)'}",
                "--run=" + run);
        assertThat(trained.code()).as(trained.err()).isZero();
        String saved = folder.resolve("saved").toString();
        sampling(run).save(saved);
        String reward = reward("answer");
        Dataset<Row> table = table("('Q: One', 'So #### 1'), ('Q: Two', 'So #### 2') AS rows(question, answer)");

        assertThat(scores(new PolicyEvaluation().add("own", sampling(run)).setReward(reward), table))
                .containsExactly("2.0", "in the training data of own");
        PolicyEvaluation loaded =
                new PolicyEvaluation().add("own", PolicyModel.load(saved)).setReward(reward);
        assertThat(scores(loaded.setLabelCol("answer"), table)).startsWith("2.0");
        assertThat(scores(loaded, table("('Three', '3') AS rows(question, answer)")))
                .containsExactly("3.0");
    }

    @Test
    void rewardsGetTheWholeEpisode() throws IOException {
        Path environment = Files.writeString(folder.resolve("twice.py"), """
                class Twice:
                    def reset(self, seed=None):
                        self.turns = 0
                        return "Hi"

                    def step(self, action):
                        self.turns += 1
                        return "Again", 0.0, self.turns == 2, {}
                """);
        PolicyModel model = sampling(MODEL)
                .setMaxTokens(100)
                .setEnvironment("{environment: {type: gym, file: '%s', factory: Twice}, episodes: {max-turn-tokens: 2}}"
                        .formatted(environment));
        Dataset<Row> table = table("('Hi') AS rows(question)");
        String reward = reward("len(completion) * (completion[1]['content'] == 'Again')");

        assertThat(scores(new PolicyEvaluation().add("own", model).setReward(reward), table))
                .containsExactly("3.0");
        assertThat(new RewardEvaluator().setReward(reward).evaluate(model.transform(table)))
                .isEqualTo(3);
    }
}
