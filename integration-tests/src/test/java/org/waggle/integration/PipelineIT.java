package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileUtil;
import org.apache.spark.ml.Pipeline;
import org.apache.spark.ml.PipelineModel;
import org.apache.spark.ml.PipelineStage;
import org.apache.spark.ml.Transformer;
import org.apache.spark.ml.param.ParamMap;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.StructType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.ml.PolicyModel;
import org.waggle.ml.PolicyTrainer;

/** Training and answering as stages of a pipeline of Spark ML's. */
@Tag("slow")
@Tag("slice")
class PipelineIT {
    private static final String RECIPE = """
            models: {policy: {type: random-llama, alphabet: "0123456789+=", max-positions: 16}}
            evaluators: {held-out: {type: greedy, channel: exact-match, problems: 4, max-tokens: 4}}
            engine: {lanes: 1, rollout-lanes: 1, precision: float32}
            """;

    private static final String RELEASED_MODEL = "/stages/0_policyModel_ee05c22781b9/model";

    @TempDir
    private static Path folder;

    private static SparkSession spark;

    @BeforeAll
    static void start() {
        spark = SparkSession.builder()
                .master("local[2]")
                .config("spark.ui.enabled", "false")
                .config("spark.driver.host", "localhost")
                .getOrCreate();
    }

    @AfterAll
    static void stop() {
        spark.stop();
    }

    @Test
    void aPipelineTrainsAnswersAndIsSavedWithItsModel() throws IOException {
        PolicyTrainer trainer = new PolicyTrainer()
                .setRecipe(RECIPE)
                .setReward("exact-match")
                .setMethod("sft")
                .setSettings("phases.sft.steps=2", "phases.sft.batch-size=8")
                .setRun(folder.resolve("run").toString());
        Pipeline pipeline = new Pipeline().setStages(new PipelineStage[] {trainer});
        pipeline.save(folder.resolve("pipeline").toString());

        PipelineModel trained =
                Pipeline.load(folder.resolve("pipeline").toString()).fit(sums());
        ((PolicyModel) trained.stages()[0]).setMaxTokens(4).setTemperature(1);
        List<Row> answered = trained.transform(sums()).collectAsList();

        assertThat(answered)
                .hasSize(60)
                .allSatisfy(row -> assertThat(row.<String>getAs("prediction")).isNotNull());
        trained.save(folder.resolve("saved").toString());
        Path elsewhere = Files.move(folder.resolve("saved"), folder.resolve("elsewhere"));
        Files.move(folder.resolve("run"), folder.resolve("gone"));
        assertThat(PipelineModel.load(elsewhere.toString()).transform(sums()).collectAsList())
                .isEqualTo(answered);
    }

    /** Copies a pipeline that an earlier release saved. */
    private static String released(String name) throws IOException {
        Path stored = Path.of(URI.create(String.valueOf(PipelineIT.class.getResource("/released-pipeline"))));
        try (Stream<Path> files = Files.walk(stored)) {
            for (Path file : files.toList()) {
                Files.copy(file, folder.resolve(name).resolve(stored.relativize(file)));
            }
        }
        return folder.resolve(name).toString();
    }

    private static void assertPredictsAsReleased(Transformer model) {
        assertThat(model.transform(sums().limit(3)).collectAsList())
                .extracting(row -> row.<String>getAs("prediction"))
                .containsExactly("777=", "26==", "668");
    }

    @Test
    void aPipelineIsSavedOverThePathThatItWasLoadedFrom() throws IOException {
        String path = released("overwritten");
        PipelineModel loaded = PipelineModel.load(path).copy(ParamMap.empty());
        loaded.write().overwrite().save(path);
        assertPredictsAsReleased(loaded);
        assertPredictsAsReleased(PipelineModel.load(path));
    }

    @Test
    void weightsWhoseSourceIsDeletedSurviveAFailedSave() throws IOException {
        String path = released("deleted");
        PolicyModel model = new PolicyModel().setSource(path + RELEASED_MODEL);
        FileUtil.fullyDelete(new File(path));

        String message = String.valueOf(
                catchThrowable(() -> model.save(folder.toString())).getMessage());

        String kept = message.replaceFirst("(?s).*Its weights are kept in ", "");
        assertPredictsAsReleased(
                new PolicyModel().setSource(kept).setMaxTokens(4).setTemperature(1));
        FileUtil.fullyDelete(new File(kept));
    }

    @Test
    void aModelIsSavedOverItsSourceAndAFailedSaveDeletesNothing() throws IOException {
        String path = released("source") + RELEASED_MODEL;
        PolicyModel model = new PolicyModel().setSource(path).setMaxTokens(4).setTemperature(1);
        model.write().overwrite().save(path);
        PolicyModel.load(path).write().overwrite().save(path);
        assertThatThrownBy(() -> PolicyModel.load(path)
                        .setSource(path + "-none")
                        .write()
                        .overwrite()
                        .save(path))
                .hasMessageContaining("there is no such folder");
        assertThatThrownBy(() -> model.save(path)).hasMessageContaining("already exists");
        assertPredictsAsReleased(model);
        assertThat(model.warnings()).isEmpty();
        assertThat(new File(path, "..").list()).containsExactlyInAnyOrder("metadata", "model");
    }

    private static PolicyTrainer oneStep(String model) {
        return new PolicyTrainer()
                .setModel(model)
                .setRecipe("{evaluators: {}, phases: [{type: sft, steps: 1, batch-size: 2}]}")
                .setRun(folder.resolve("one-step").toString());
    }

    @Test
    void aFittedModelTransformsTheConversationsThatItWasFittedOn() throws IOException {
        String source = released("chat") + RELEASED_MODEL;
        Files.writeString(
                Path.of(source, "chat_template.jinja"),
                "{% for m in messages %}{{ m.content }}{{ eos_token if m.role == 'assistant' else '=' }}{% endfor %}");
        Dataset<Row> chats = spark.sql("""
                SELECT zip_with(array('system', 'user', 'assistant', 'user', 'assistant'),
                                array(string(id), '1+1', '2', '2+2', '4'),
                                (r, c) -> named_struct('role', r, 'content', c)) AS messages
                FROM range(20)""");
        List<Row> rows = oneStep(source)
                .fit(chats)
                .setMaxTokens(4)
                .setTemperature(1)
                .transform(chats)
                .collectAsList();
        assertThat(rows.stream().map(row -> row.<String>getAs("prediction")).distinct())
                .as("the rows differ only in their system message")
                .doesNotContainNull()
                .hasSizeGreaterThan(1);
    }

    @Test
    void theTrainersColumnsReachTrainingAndTheFittedModel() throws IOException {
        Dataset<Row> table = sums().selectExpr("question AS sum", "answer", "'not in the alphabet' AS prompt");
        PolicyTrainer trainer = oneStep(released("columns") + RELEASED_MODEL).setOutputCol("total");
        assertThatThrownBy(() -> trainer.setInputCol("none").transformSchema(table.schema()))
                .hasMessageStartingWith("Unknown column: none");
        Dataset<Row> answered =
                trainer.setInputCol("SUM").fit(table).setMaxTokens(2).transform(table);
        assertThat(answered.schema()).isEqualTo(trainer.transformSchema(table.schema()));
        assertThat(answered.where("total IS NOT NULL").count()).isEqualTo(60);
    }

    private static Dataset<Row> sums() {
        return spark.createDataFrame(
                IntStream.range(0, 60)
                        .mapToObj(i -> RowFactory.create(i + "+" + i % 7 + "=", String.valueOf(i + i % 7)))
                        .toList(),
                new StructType().add("question", "string").add("answer", "string"));
    }
}
