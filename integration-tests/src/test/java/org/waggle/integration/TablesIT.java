package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.StructType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.source.FileSchemaInference;
import org.waggle.driver.dataset.source.TableSchemaInference;
import org.waggle.driver.table.RowSampling;
import org.waggle.driver.table.TableModel;
import org.waggle.driver.table.TableTraining;
import org.waggle.executor.model.export.ExportDtype;
import org.waggle.executor.model.export.ModelExport;

/** Tables in a session that somebody else started, with Spark's own settings. */
@Tag("slow")
class TablesIT {
    private static final StructType QUESTIONS =
            new StructType().add("question", "string").add("answer", "string");
    private static final SamplingSettings SETTINGS = new SamplingSettings(1, 0, 1, 0, 4);
    private static final String RECIPE = """
            models: {policy: {type: random-llama, alphabet: "0123456789+=", max-positions: 16}}
            rewards: exact-match
            evaluators: {held-out: {type: greedy, channel: exact-match, problems: 4, max-tokens: 4}}
            engine: {lanes: 2, rollout-lanes: 1, precision: float32}
            phases:
              - {type: sft, steps: 2, batch-size: 8}
              - {type: grpo, steps: 2, problems: 4, sampler: {settings: {max-tokens: 4}}}
            """;

    @TempDir
    private static Path folder;

    private static SparkSession spark;
    private static TableModel model;

    @BeforeAll
    static void trainOnATable() {
        spark = SparkSession.builder()
                .master("local[2]")
                .config("spark.ui.enabled", "false")
                .config("spark.driver.host", "localhost")
                .getOrCreate();
        sums().coalesce(1).write().parquet(folder.resolve("sums.parquet").toString());
        ByteArrayOutputStream shown = new ByteArrayOutputStream();

        String summary = new TableTraining(RECIPE, List.of("seed=3"), run("table"))
                .fit(sums().coalesce(1), new PrintStream(shown, true, StandardCharsets.UTF_8));

        assertThat(summary).startsWith("Done: ");
        assertThat(shown.toString(StandardCharsets.UTF_8)).contains("step 4/4");
        model = TableModel.open(spark, run("table"));
    }

    @AfterAll
    static void stop() {
        spark.stop();
    }

    /** By sessions with Waggle's own settings. */
    @Test
    void theRunHasTheBytesOfTheSameRecipeOnAFileAndOnAQuery() throws IOException, InterruptedException {
        Path file = folder.resolve("sums.parquet");
        byte[] expected = new RunFiles(Path.of(run("table"))).model(4);
        assertThat(trained("file", "task.path=" + file).model(4)).isEqualTo(expected);
        RunFiles query = trained("query", "task={type: table, sql: 'SELECT * FROM parquet.`%s`'}".formatted(file));
        assertThat(query.model(4)).isEqualTo(expected);
        assertThat(Files.readString(query.root().resolve("recipe.yaml"))).contains("type: table", "SELECT * FROM");
    }

    @Test
    void answersThatCountFromOneAreRecognisedInTablesAndParquetFiles() {
        String query =
                "SELECT 'Which?' AS question, array('x', 'y', 'z') AS choices, nullif(id, 4) AS answer FROM range(1, 5, 1, 2)";
        spark.sql(query).write().parquet(run("choices"));
        FileSchemaInference files =
                new FileSchemaInference(new Storage(spark.sparkContext().hadoopConfiguration()), run("choices"));

        assertThat(TableSchemaInference.columns(spark, "of the table", query))
                .containsEntry("answer_from_1", "answer")
                .isEqualTo(files.columns(files.format()));
    }

    private static RunFiles trained(String name, String task) throws IOException, InterruptedException {
        Path recipe = Files.writeString(folder.resolve("table.yaml"), RECIPE);
        String[] command = {"train", recipe.toString(), "--seed", "3", "--set", task, "--run", run(name)};
        try (WaggleProcess process = WaggleProcess.start(folder, command)) {
            Waggle.Outcome outcome = process.outcome();
            assertThat(outcome.code()).as(outcome.err()).isZero();
        }
        return new RunFiles(Path.of(run(name)));
    }

    @Test
    void anAnswerDependsOnItsTextAlone() {
        Dataset<Row> whole = answered(sums().coalesce(1));
        List<String> expected = answers(whole);
        assertThat(expected).hasSize(60).doesNotContainNull();
        assertThat(answers(answered(sums().repartition(3)).sort("question")))
                .isEqualTo(answers(whole.sort("question")));
        assertThat(answers(answered(sums().coalesce(1).limit(5)))).isEqualTo(expected.subList(0, 5));
    }

    @Test
    void aRowThatCannotBeAnsweredSaysWhy() {
        Dataset<Row> rows = spark.createDataFrame(
                List.of(
                        RowFactory.create("1+1=", "2"),
                        RowFactory.create(null, ""),
                        RowFactory.create("1+1+1+1+1+1+1+1=", "8")),
                QUESTIONS);
        List<Row> answered = model.answered(rows.coalesce(1), "question", "said", SETTINGS, RowSampling.one(1))
                .select("said", "said_reason")
                .collectAsList();
        assertThat(answered.get(0).getString(0)).isNotNull();
        assertThat(answered.get(0).getString(1)).startsWith("cut off at the limit");
        assertThat(answered.get(1)).isEqualTo(RowFactory.create(null, "no text"));
        assertThat(answered.get(2)).isEqualTo(RowFactory.create(null, "16 tokens (must be 1 to 12)"));
    }

    /** What is drawn greedily is what the model finds likely. */
    @Test
    void aReplyIsScoredByItsLogProbability() {
        SamplingSettings greedy = new SamplingSettings(0, 0, 1, 0, 4);
        Dataset<Row> said = model.answered(sums().coalesce(1).limit(9), "question", "said", greedy, RowSampling.one(1));
        Dataset<Row> scored = model.scored(
                model.scored(said.select("question", "said"), "question", "said", "own")
                        .withColumn("other", functions.concat(functions.col("said"), functions.lit("+"))),
                "question",
                "other",
                "longer");
        for (Row row : scored.collectAsList()) {
            double own = row.getAs("own");
            assertThat(own).isNegative();
            assertThat(row.<Double>getAs("longer")).as(row.toString()).isLessThan(own);
        }
    }

    @Test
    void columnsThatDoNotFitAreRefusedByName() {
        assertThatThrownBy(() -> model.answered(sums(), "prompt", "said", SETTINGS, RowSampling.one(1)))
                .isInstanceOf(RunException.class)
                .hasMessage("Unknown column: prompt (the table has question, answer)");
        assertThatThrownBy(() -> model.answered(sums(), "question", "answer", SETTINGS, RowSampling.one(1)))
                .isInstanceOf(RunException.class)
                .hasMessage("Invalid column: answer (the table has one already; name another)");
    }

    @Test
    void promptsAreBuiltAsInTrainingAlsoAfterSaving() {
        String base = Path.of("../driver/src/test/resources/reward-models/base")
                .toAbsolutePath()
                .normalize()
                .toString();
        Dataset<Row> rows = spark.sql("""
                SELECT 'Add one.' instruction, '41' input, array(array('Hi', 'Hello.')) history, '42' output""");
        String recipe = """
                models: {policy: {path: %s, prompts: {type: chat, system: Be brief.}}}
                task: {held-out: 0}
                evaluators: {}
                engine: {lanes: 1, precision: float32}
                phases: [{type: sft, steps: 1, batch-size: 1}]
                """.formatted(base);
        new TableTraining(recipe, List.of(), run("chat"))
                .fit(rows, new PrintStream(new ByteArrayOutputStream(), true, StandardCharsets.UTF_8));
        TableModel trained = TableModel.open(spark, run("chat"));
        Storage storage = new Storage(new Configuration());
        trained.save(new ModelExport(
                storage, storage.qualified(run("saved")), ExportDtype.FLOAT32, ModelExport.Contents.MERGED));
        TableModel saved = TableModel.open(spark, run("saved"));
        Dataset<Row> chats = spark.sql("""
                SELECT array(struct('system' role, 'Be brief.' content), struct('user' role, 'Hi' content),
                    struct('assistant' role, 'Hello.' content), struct('user' role, 'Add one.\\n\\n41' content),
                    struct('assistant' role, '42' content)) messages, array(map('role', 'assistant', 'content', '42')) output""");

        double expected = score(trained, chats, "messages");
        assertThat(score(trained, rows, "Instruction")).isEqualTo(expected);
        assertThat(score(saved, rows, "instruction")).isEqualTo(expected);
        assertThat(score(saved, chats.selectExpr("struct(messages) nested", "output"), "nested.Messages"))
                .isEqualTo(expected);
        assertThat(score(saved, rows.drop("history"), "instruction")).isNotEqualTo(expected);
        assertThat(score(saved, rows.drop("input"), "instruction")).isNotEqualTo(expected);
        assertThatTheInputIsNeeded(saved, rows, expected);
        SamplingSettings greedy = new SamplingSettings(0, 0, 1, 0, 8);
        assertThat(answers(saved.answered(rows, "instruction", "said", greedy, RowSampling.one(1))))
                .doesNotContainNull()
                .isEqualTo(answers(trained.answered(chats, "messages", "said", greedy, RowSampling.one(1))));
    }

    private static void assertThatTheInputIsNeeded(TableModel saved, Dataset<Row> rows, double expected) {
        Dataset<Row> renamed = rows.withColumnRenamed("input", "number");
        assertThatThrownBy(() -> saved.answered(renamed, "", "said", SETTINGS, RowSampling.one(1)))
                .hasMessageContainingAll("Missing value: the column input", "the table has instruction, number");
        assertThat(score(saved, renamed.withColumn("input", functions.lit("")), "instruction"))
                .isEqualTo(score(saved, rows.drop("input"), "instruction"));
        assertThat(score(saved, renamed.selectExpr("'Add one.\\n\\n41' whole", "history", "output"), "whole"))
                .isEqualTo(expected);
    }

    private static double score(TableModel scorer, Dataset<Row> table, String input) {
        Row row = scorer.scored(table, input, "output", "score").first();
        assertThat(row.<String>getAs("score_reason")).isNull();
        return row.getAs("score");
    }

    private static Dataset<Row> answered(Dataset<Row> table) {
        return model.answered(table, "question", "said", SETTINGS, RowSampling.one(1));
    }

    private static List<String> answers(Dataset<Row> table) {
        return table.select("said").collectAsList().stream()
                .map(row -> row.getString(0))
                .toList();
    }

    private static Dataset<Row> sums() {
        return spark.createDataFrame(
                IntStream.range(0, 60)
                        .mapToObj(i -> RowFactory.create(i + "+" + i % 7 + "=", String.valueOf(i + i % 7)))
                        .toList(),
                QUESTIONS);
    }

    private static String run(String name) {
        return folder.resolve("runs").resolve(name).toString();
    }
}
