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
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.recipe.resolve.CompletionLimits;
import org.waggle.common.recipe.resolve.NamedColumns;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.source.ReadingModel;
import org.waggle.driver.dataset.source.TableSchemaInference;
import org.waggle.driver.table.TableModel;
import org.waggle.ml.PolicyModel;

/** Which columns a model reads, and what it refuses when. The model has float32 weights and 4,096 positions. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class BatchInferenceIT {
    private static final String MODEL = Path.of("../driver/src/test/resources/reward-models/base")
            .toAbsolutePath()
            .normalize()
            .toString();
    private static final String CHAT =
            "array(struct('system' role, 'Be brief' content), struct('user' role, 'What is 1+1?' content))";
    private static final String LABELS = "{type: label-beams, labels: ['1', '2']}";

    /** Opened once, so that executors keep its weights. */
    private final TableModel opened = TableModel.open(SharedSpark.session(), MODEL);

    private static PolicyModel model() {
        return new PolicyModel().setSource(MODEL);
    }

    private static Dataset<Row> sql(String query) {
        return SharedSpark.session().sql(query);
    }

    private Row first(PolicyModel model, String query) {
        return model.transformWith(opened, sql(query)).first();
    }

    private double score(PolicyModel model, String query) {
        Row row = first(model.setReplyCol("reply"), query);
        assertThat(row.<String>getAs("prediction_reason")).isNull();
        return row.getAs("prediction");
    }

    private List<String> answers(PolicyModel model, Dataset<Row> table, String order) {
        return model.transformWith(opened, table)
                .sort(order)
                .select("prediction")
                .as(Encoders.STRING())
                .collectAsList();
    }

    @Test
    void thePromptIsTheColumnThatTrainingReads() {
        String both = "SELECT 'What is 1+1?' question, %s prompt, 2 reply".formatted(CHAT);

        assertThat(score(model(), both))
                .isEqualTo(score(model(), "SELECT %s messages, '2' reply".formatted(CHAT)))
                .isNotEqualTo(score(model().setInputCol("question"), both));
    }

    @Test
    void aNamedColumnIsThePromptWhateverFormatTheOthersHave() {
        String alpaca = "SELECT 'Add' instruction, 'Add 1' prompt, '' input, '2' output, %s messages".formatted(CHAT);

        assertThat(TableSchemaInference.columns(sql(alpaca), "t", ReadingModel.naming(NamedColumns.ofInput("Prompt"))))
                .isEqualTo(Map.of("completion", "output", "prompt", "prompt", "prompt_input", "input"));
    }

    @Test
    void namesMayHaveDotsBackticksAndAnyCase() {
        double expected = score(model(), "SELECT 'Hi' PROMPT, '2' Reply");
        String odd = "SELECT 'Hi' `a.b`, 'Hi' `c``d`, struct('Hi' Text) `e.f`, '2' reply";

        assertThat(List.of("a.b", "`a.b`", "c`d", "E.f.text"))
                .allSatisfy(name ->
                        assertThat(score(model().setInputCol(name), odd)).isEqualTo(expected));
    }

    @Test
    void aTemplateBuildsThePromptFromSeveralColumns() {
        PolicyModel templated = model().setInputCol("Add {a} and {b.c}.");

        assertThat(score(templated, "SELECT 1 a, struct('2' c) b, 'Hi' question, '3' reply"))
                .isEqualTo(score(model(), "SELECT 'Add 1 and 2.' prompt, '3' reply"));
    }

    @Test
    void aScoredColumnIsNoPartOfThePrompt() {
        Row row = first(model().setReplyCol("story"), "SELECT 'Hi' prompt, '2' story");

        assertThat(row.<Double>getAs("prediction")).isEqualTo(score(model(), "SELECT 'Hi' prompt, '2' reply"));
    }

    @Test
    void aRepeatedNameMattersOnlyIfItsColumnIsRead() {
        Row row = first(model().setMaxTokens(2), "SELECT 1 id, 2 id, 'a' output, 'b' output, 'Hi' prompt");

        assertThat(row.getInt(1)).isEqualTo(2);
        assertThat(row.<String>getAs("prediction")).isNotNull();
        assertThatThrownBy(() -> first(model(), "SELECT 'a' prompt, 'b' Prompt"))
                .hasMessage("Invalid column: prompt (the table has 2 of that name; rename one)");
        assertThatThrownBy(() -> first(model().setN(2), "SELECT 'a' prompt, 0 Prediction_sample"))
                .hasMessage("Invalid column: prediction_sample (the table has one already; name another)");
    }

    @Test
    void aFolderOfFloat32WeightsIsNotRoundedUnasked() {
        String row = "SELECT 'Hi' prompt, '2' reply";

        assertThat(score(model(), row)).isEqualTo(score(model().setPrecision("float32"), row));
        assertThat(opened.in("bfloat16").key()).isNotEqualTo(opened.key());
        assertThatThrownBy(() -> score(model().setPrecision("float16"), row))
                .hasMessage("Invalid precision: float16 (must be float32 or bfloat16)");
    }

    @Test
    void independentSamplesDoNotDependOnPartitions() {
        Dataset<Row> copies = sql("SELECT 'Tell a story' prompt, id FROM range(0, 4, 1, 1)");
        PolicyModel sampling = model().setTemperature(1).setMaxTokens(6);
        List<String> alike = answers(sampling, copies, "id");
        List<String> several = answers(model().setMaxTokens(6).setN(3), copies.limit(1), "prediction_sample");
        List<String> seeded = answers(sampling.setSeedCol("ID"), copies, "id");

        assertThat(alike).hasSize(4).containsOnly(several.get(0));
        assertThat(several).hasSize(3).doesNotHaveDuplicates();
        assertThat(seeded).doesNotHaveDuplicates().isEqualTo(answers(sampling, copies.repartition(3), "id"));
        assertThat(sampling.setN(2).transformSchema(copies.schema()))
                .isEqualTo(sampling.transformWith(opened, copies).schema());
    }

    @Test
    void aRowThatIsCutOffSaysSoAndOneThatEndsAtTheModelsStopStringDoesNot(@TempDir Path copy) throws IOException {
        String query = "SELECT 'Hello there' prompt";
        Row cut = first(model().setMaxTokens(12), query);
        String text = cut.getAs("prediction");
        String stop = text.substring(3, 5);
        try (Stream<Path> files = Files.list(Path.of(MODEL))) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
        Files.write(copy.resolve("generation_config.json"), Json.page(Map.of("stop_strings", List.of(stop))));

        Row stopped = model().setSource(copy.toString())
                .setMaxTokens(12)
                .transform(sql(query))
                .first();

        assertThat(cut.<String>getAs("prediction_reason")).isEqualTo("cut off at the limit of 12 tokens");
        assertThat(stopped.<String>getAs("prediction")).isEqualTo(text.substring(0, text.indexOf(stop)));
        assertThat(stopped.<String>getAs("prediction_reason")).isNull();
    }

    @Test
    void theDefaultLimitCoversTheTrainedCompletionsAlsoInAnExport(@TempDir Path folder) throws IOException {
        Path rows = Files.writeString(folder.resolve("rows.csv"), "prompt,completion\nReport," + "z".repeat(399));
        String run = folder.resolve("run").toString();
        String export = folder.resolve("export").toString();
        Waggle.Outcome trained = Waggle.spark(
                SharedSpark.MASTER,
                "train",
                "--method=sft",
                "--steps=1",
                "--batch-size=1",
                "--model=" + MODEL,
                "--data=" + rows,
                "--run=" + run);
        assertThat(trained.code()).as(trained.err()).isZero();
        Waggle.Outcome exported = Waggle.run("export", run, "--out", export);
        assertThat(exported.code()).as(exported.err()).isZero();

        assertThat(List.of(run, export))
                .map(source ->
                        TableModel.open(SharedSpark.session(), source).model().limits())
                .containsOnly(new CompletionLimits(500, List.of(), false));
    }

    @Test
    void theDefaultLimitYieldsToALongPrompt() {
        String prompts = "SELECT /*+ COALESCE(1) */ repeat('1', n) prompt FROM VALUES (3), (4050), (4200) AS t(n)";

        List<Row> rows = model().transformWith(opened, sql(prompts)).collectAsList();

        assertThat(rows.get(0).<String>getAs("prediction_reason")).isEqualTo("cut off at the limit of 256 tokens");
        assertThat(rows.get(1).<String>getAs("prediction")).isNotEmpty();
        assertThat(rows.get(1).<String>getAs("prediction_reason")).matches("cut off at the limit of [1-4]?\\d tokens");
        assertThat(rows.get(2).<String>getAs("prediction_reason")).endsWith("(must be 1 to 4095)");
    }

    @Test
    void soDoesThatOfASamplerUnlessItIsStated() {
        String vote = "{type: majority-vote, n: 2%s}";
        String prompts = "SELECT /*+ COALESCE(1) */ repeat('1', n) prompt FROM VALUES (4050), (4200) AS t(n)";

        List<Row> rows = model().setSampler(vote.formatted(""))
                .transformWith(opened, sql(prompts))
                .collectAsList();

        assertThat(rows.get(0).<String>getAs("prediction_reason")).matches("cut off at the limit of [1-4]?\\d tokens");
        assertThat(rows.get(1).<String>getAs("prediction_reason")).endsWith("(must be 1 to 4095)");
        assertThat(List.of(
                        model().setSampler(vote.formatted("")).setMaxTokens(256),
                        model().setSampler(vote.formatted(", settings: {max-tokens: 256}"))))
                .allSatisfy(stated -> assertThat(first(stated, prompts).<String>getAs("prediction_reason"))
                        .endsWith("(must be 1 to 3840)"));
    }

    @Test
    void soDoThoseOfAnEpisodeUnlessTheyAreStated() {
        String counter = "{environment: {type: counter, turns: 1}, episodes: {%s}}";
        String prompt = "SELECT repeat('1', 4000) prompt";

        assertThat(List.of("", "max-context-tokens: 0"))
                .allSatisfy(keys -> assertThat(first(model().setEnvironment(counter.formatted(keys)), prompt)
                                .<String>getAs("prediction_reason"))
                        .matches("cut off at the limit of \\d\\d? tokens"));
        assertThat(first(model().setEnvironment(counter.formatted("")).setMaxTokens(256), prompt)
                        .<String>getAs("prediction_reason"))
                .endsWith("(must be 1 to 3840)");
        assertThat(first(model().setEnvironment(counter.formatted("max-prompt-tokens: 2048")), prompt)
                        .<String>getAs("prediction_reason"))
                .contains("must be at most 2048");
    }

    @Test
    void soDoThoseOfTheCommands(@TempDir Path folder) throws IOException {
        String prompt = "1".repeat(4050);
        Path rows = Files.writeString(
                folder.resolve("rows.jsonl"), "{\"prompt\": \"%s\", \"answer\": \"1\"}".formatted(prompt));
        Path out = folder.resolve("out");

        Waggle.Outcome evaluated = Waggle.spark(
                SharedSpark.MASTER, "evaluate", MODEL, "--data=" + rows, "--reward=exact-match", "--out=" + out);
        Waggle.Outcome played = Waggle.run("generate", MODEL, "--environment={type: counter, turns: 1}", prompt);

        assertThat(evaluated.code()).as(evaluated.err()).isZero();
        assertThat(SharedSpark.session()
                        .read()
                        .parquet(out.toString())
                        .first()
                        .<Row>getAs("model")
                        .<String>getAs("reason"))
                .matches("cut off at the limit of [1-4]?\\d tokens");
        assertThat(played.code()).as(played.err()).isZero();
        assertThat(played.out()).contains("after 1 turn");
    }

    @Test
    void theLongestLabelBoundsTheCompletion() {
        String longPrompt = "SELECT repeat('1', 4000) prompt";

        assertThat(first(model().setMaxTokens(256), longPrompt).<String>getAs("prediction_reason"))
                .endsWith("(must be 1 to 3840)");
        assertThat(first(model().setSampler(LABELS), longPrompt).<String>getAs("prediction"))
                .isIn("1", "2");
    }

    @Test
    void limitsAreRefusedBeforeAnyRowIsRead() {
        assertRefused(
                model().setSampler(LABELS).setMaxTokens(1),
                "Invalid label: '1' has 1 tokens (must be fewer than max-tokens 1)");
        assertRefused(model().setSampler(LABELS).setN(3), "at most 2 completions of a prompt, but 3 are requested");
        assertRefused(model().setMaxTokens(4096), "must be less than 4096, the model's context length");
        assertRefused(model().setN(0), "Invalid n: 0");
        assertRefused(model().setN(2).setTemperature(0), "must be > 0, or all n samples are the same");
        assertRefused(model().setSeedCol("id"), "Unknown column: id");
        assertRefused(model().setSampler("best-of-n").setReward("math"), "Missing value: the column answer");
    }

    private void assertRefused(PolicyModel model, String message) {
        assertThatThrownBy(() -> model.transformWith(opened, sql("SELECT 'Hi' prompt")))
                .hasMessageContaining(message);
    }

    @Test
    void anOversizedValueIsRefusedForItsRowAlone() {
        Dataset<Row> table = sql("SELECT repeat('a', array(1, 2000000, 20000001)[id]) prompt FROM range(0, 3, 1, 1)");

        List<Row> rows = model().setMaxTokens(2)
                .transformWith(opened, table)
                .select("prediction", "prediction_reason")
                .collectAsList();

        assertThat(rows.get(0).getString(0)).isNotNull();
        assertThat(rows.get(1).getString(1)).isEqualTo("2000000 characters (must fit the context of 4096 tokens)");
        assertThat(rows.get(2).getString(1)).isEqualTo("column 'prompt' is larger than the limit of 20 MB");
    }
}
