package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import org.apache.spark.ml.PipelineStage;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.StructType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.resolve.Setting;
import org.waggle.common.recipe.resolve.StoredPrompts;
import org.waggle.driver.dataset.source.LabelColumn;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.executor.model.SavedSettings;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.ml.PolicyModel;
import org.waggle.ml.PolicyTrainer;

/** The roles and the type of the label that follow from {@code input-col} and {@code label-col}. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class NamedColumnsIT {
    private static final Path MODEL = Path.of("../driver/src/test/resources/reward-models/base")
            .toAbsolutePath()
            .normalize();

    @TempDir
    private Path folder;

    @Test
    void theColumnThatHoldsANamedFieldGetsNoOtherRole() {
        RowTask task = task(
                MODEL,
                "sft",
                "named_struct('body', 'Hi', 'topic', 3) article",
                "input-col: article.body, label-col: article.topic");

        assertThat(task.columns()).isEqualTo(Map.of("prompt", "article.body", "answer", "article.topic"));
        assertThat(task.labelType()).isEqualTo("INT");
    }

    @Test
    void theColumnsOfATemplateGetNoOtherRole() {
        RowTask task =
                task(MODEL, "sft", "'a' prompt, 'b' response, 'c' answer", "input-col: 'Rate: {prompt} {response}'");

        assertThat(task.columns()).isEqualTo(Map.of("prompt", "Rate: {prompt} {response}", "answer", "answer"));
        assertThat(task.labelType()).isEmpty();
    }

    @Test
    void statedRolesAddToThoseAroundANamedInput() {
        for (String stated : List.of("{system: s}", "{system: s, prompt: s}")) {
            assertThat(task(MODEL, "sft", "'a' q, 'b' s, 'c' completion", "input-col: q, columns: " + stated)
                            .columns())
                    .isEqualTo(Map.of("prompt", "q", "system", "s", "completion", "completion"));
        }
    }

    @Test
    void rlTakesNoLabelThatIsNotNamed() {
        RowTask task = task(MODEL, "grpo", "'a' text, 1 label", "input-col: text");

        assertThat(task.columns()).isEqualTo(Map.of("prompt", "text"));
        assertThat(task.labelType()).isEmpty();
        assertThat(task.hasDetectedPrompts()).isFalse();
        assertThat(task.isDetected(RowTask.ANSWER)).isTrue();
    }

    @Test
    void aTrainedModelKeepsItsInputBesideANamedLabelAndItsTypeThroughKto() throws IOException {
        Path model = modelOfLabels();

        assertThat(task(model, "grpo", "'a' body, 'b' question, 'c' context, 1 label", "label-col: label")
                        .columns())
                .isEqualTo(Map.of("prompt", "body", "answer", "label"));
        RowTask rated = task(model, "kto", "'a' body, '1' completion, true label", "invalid: refuse");
        assertThat(rated.columns()).isEqualTo(Map.of("prompt", "body", "completion", "completion", "label", "label"));
        assertThat(rated.labelType()).isEqualTo("INT");
    }

    @Test
    void aTrainersSchemaHasTheLabelTypeThatItsModelInherits() throws IOException {
        PolicyTrainer trainer =
                new PolicyTrainer().setModel(modelOfLabels().toString()).setReward("random");

        assertThat(predicted(trainer.setMethod("grpo"), "body string")).isEqualTo("int");
        assertThat(predicted(trainer.setMethod("dpo"), "prompt string, chosen string, rejected string"))
                .isEqualTo("int");
        assertThat(predicted(trainer.setMethod("sft"), "body string, label bigint"))
                .isEqualTo("bigint");
        assertThat(predicted(trainer, "prompt string, completion string")).isEqualTo("string");
        assertThat(predicted(trainer.setModel(MODEL.toString()).setInputCol("text"), "text string, label date"))
                .isEqualTo("date");
        assertThat(predicted(new PolicyTrainer().setLabelCol("y"), "x string, y date"))
                .isEqualTo("date");
    }

    private static String predicted(PipelineStage stage, String columns) {
        SharedSpark.session();
        return stage.transformSchema(StructType.fromDDL(columns))
                .apply("prediction")
                .dataType()
                .simpleString();
    }

    @Test
    void aModelIsOpenedForItsSchemaOnlyIfItsFilesHaveChanged() throws IOException {
        Path source = modelOfLabels();
        PolicyModel model = new PolicyModel().setSource(source.toString()).setInputCol("body");
        assertThat(predicted(model, "body string")).isEqualTo("int");
        Path columns = source.resolve(SavedSettings.COLUMNS_FILE);
        FileTime written = Files.getLastModifiedTime(columns);

        Files.writeString(columns, Files.readString(columns).replace("INT", "DATE"));
        Files.setLastModifiedTime(columns, written);
        assertThat(predicted(model, "body string")).isEqualTo("int");

        Files.setLastModifiedTime(columns, FileTime.from(written.toInstant().plusSeconds(60)));
        assertThat(predicted(model, "body string")).isEqualTo("date");
    }

    @Test
    void aDeclaredTypeNeedsNoPassOverTheLabels() {
        Dataset<Row> table = SharedSpark.session().sql("SELECT int(raise_error('read')) y FROM range(1)");
        Source.Encoded labels =
                Source.encoded(List.of(table.schema().fields()), table.schema(), Source.Selection.WITH_ROLE);

        assertThat(new LabelColumn("y", null).type(table, labels).ddl()).isEqualTo("INT");
    }

    @Test
    void aLabelBesideStatedColumnsHasItsRoleAndTheAccuracyOfSft() {
        String task = "{type: table, sql: \"SELECT 'a' q, 'b' c, 1 y\", label-col: '`y`', columns: %s}";
        Recipe recipe = recipe(MODEL, "task: %s, phases: sft".formatted(task.formatted("{prompt: q}")));

        assertThat(((RowTask) recipe.task()).columns()).isEqualTo(Map.of("prompt", "q", "answer", "y"));
        assertThat(((RowTask) recipe.task()).labelType()).isEqualTo("INT");
        assertThat(recipe.rewards()).containsOnlyKeys("label");
        assertThat(recipe.evaluators()).containsOnlyKeys("held-out");
        assertThat(recipe.checkpoints().best()).isEmpty();
        Recipe rated = recipe(MODEL, "task: %s, phases: kto".formatted(task.formatted("{prompt: q, completion: c}")));
        assertThat(((RowTask) rated.task()).columns()).containsEntry("label", "y");
    }

    @Test
    void aLengthLimitReachesThePhaseWhoseTaskIsTheRuns() throws IOException {
        Path rows = Files.writeString(folder.resolve("rows.csv"), "prompt,completion\na,b\n");
        Recipe recipe = recipe(
                MODEL,
                "phases: [{type: sft, task: '%s'}]".formatted(rows),
                Setting.named("max-length").orElseThrow().override("--max-length", "7"));

        assertThat(((RowTask) recipe.lastPhase().task()).maxTokens()).isEqualTo(7);
    }

    @Test
    void flagsAreTextAndReachAPhasesOwnTask() throws IOException {
        Path rows =
                Files.writeString(folder.resolve("rows.jsonl"), "{\"body\": \"Hi\", \"kind\": {\"b\": 1, \"a\": 2}}");
        Path recipe = Files.writeString(
                folder.resolve("my.yaml"), "{models: '%s', phases: [{type: sft, task: '%s'}]}".formatted(MODEL, rows));

        assertThat(Waggle.run(
                                "check",
                                recipe.toString(),
                                "--input-col=Ticket: {body}",
                                "--label-col=kind",
                                "--instruction=Extract: a # b")
                        .out())
                .contains("Extract: a # b", "Ticket: Hi", "[[{\"b\":1,\"a\":2}");
    }

    private Path modelOfLabels() throws IOException {
        Path model = Files.createDirectory(folder.resolve("model"));
        try (var files = Files.list(MODEL)) {
            for (Path file : files.toList()) {
                Files.copy(file, model.resolve(file.getFileName()));
            }
        }
        Files.writeString(
                model.resolve(SavedSettings.COLUMNS_FILE),
                StoredPrompts.writeColumns(Map.of("prompt", "body", "answer", "label"), Map.of(), "INT"));
        return model;
    }

    private static RowTask task(Path model, String method, String columns, String keys) {
        String task = "task: {type: table, sql: \"SELECT %s\", %s}".formatted(columns, keys);
        return (RowTask)
                recipe(model, task + ", rewards: random, phases: " + method).task();
    }

    private static Recipe recipe(Path model, String keys, String... overrides) {
        RunResolutionContext context = new RunResolutionContext(
                HadoopSettings.storage(SharedSpark.session()),
                SharedSpark.session().sparkContext().getConf());
        return new RecipeReader(PhasePlugin.components(), context)
                .read("my.yaml", "{models: '%s', %s}".formatted(model, keys), List.of(overrides));
    }
}
