package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.BegunRun;
import org.waggle.common.recipe.resolve.CompletionLimits;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.resolve.TrainedFormat;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.run.resolve.TrainingRecipes;
import org.waggle.driver.table.TableModel;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.executor.prompt.task.RowTask;

/** A trained model keeps its prompt format in every command that is given it. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class ContinuedModelIT {
    private static final String MODEL = Path.of("../driver/src/test/resources/reward-models/base")
            .toAbsolutePath()
            .normalize()
            .toString();
    private static final PromptRecipe PROMPTS = new PromptRecipe.Chat("Return JSON.", Map.of());
    private static final Map<String, String> COLUMNS = Map.of("prompt", "Extract: {ticket}", "answer", "party");

    /** The random model writes invalid UTF-8, which is decoded as the replacement character. */
    private static final List<String> STOP = List.of("END", Character.toString(0xFFFD));

    @TempDir
    private static Path folder;

    private static String first;
    private static String rows;

    @BeforeAll
    static void trainAnAdapterWithAFormat() throws IOException {
        rows = Files.write(
                        folder.resolve("rows.jsonl"),
                        IntStream.range(0, 8)
                                .mapToObj(n -> "{\"ticket\": \"A table for %d.\", \"party\": \"%d\"}".formatted(n, n))
                                .toList())
                .toString();
        first = folder.resolve("first").toString();
        String recipe = """
                models: {policy: {path: '%s', adapter: lora, prompts: {type: chat, system: Return JSON.}}}
                task: {path: '%s', held-out: 0, columns: %s}
                rewards: random
                phases: [{type: grpo, steps: 1, problems: 2, sampler: {settings: {max-tokens: 4, stop: %s}}}]
                """.formatted(MODEL, rows, Json.tree(COLUMNS), Json.tree(STOP));
        succeeded("train", file("first.yaml", recipe), "--run", first);
    }

    @Test
    @Tag("slice")
    void supervisedTrainingPassesTheWholeFormatOn() {
        String second = folder.resolve("second").toString();
        String export = folder.resolve("second-export").toString();

        String shown = succeeded(
                "train", "--method=sft", "--steps=1", "--model=" + first, "--data=" + rows, "--run=" + second);
        assertThat(Waggle.run("export", second, "--out", export).code()).isZero();

        assertThat(shown).contains("Return JSON.", "Extract: A table for");
        assertThat(List.of(second, export))
                .map(ContinuedModelIT::format)
                .containsOnly(new TrainedFormat(
                        PROMPTS, COLUMNS, Map.of(), "", Optional.of(new CompletionLimits(256, STOP, false))));
    }

    @Test
    void anotherPromptColumnFillsTheTemplateUnlessItIsFilledIn() {
        TableModel model = TableModel.open(SharedSpark.session(), first);
        Function<String, Double> score =
                columns -> model.scored(SharedSpark.session().sql("select '2' party, " + columns), "", "party", "score")
                        .first()
                        .getAs("score");
        double trained = score.apply("'A table.' ticket");

        assertThat(score.apply("'A table.' question")).isEqualTo(trained);
        assertThat(score.apply("'Extract: A table.' prompt")).isEqualTo(trained);
        assertThatThrownBy(() -> score.apply("explode(array('A table.', 'Extract: A table.')) prompt"))
                .hasMessageStartingWith("Missing value: the column ticket (the model's prompts in training were");
    }

    @Test
    void aNamedColumnFillsTheTemplateWhereItCan() {
        TableModel model = TableModel.open(SharedSpark.session(), first);
        Dataset<Row> table = SharedSpark.session()
                .sql("select '2' party, 'A table.' ticket, 'A table.' body, 'Extract: A table.' whole,"
                        + " explode(array('A table.', 'Extract: A table.')) mixed");
        Function<String, Double> score =
                input -> model.scored(table, input, "party", "score").first().getAs("score");
        double trained = score.apply("Extract: {ticket}");

        assertThat(List.of("ticket", "body", "whole")).map(score).containsOnly(trained);
        assertThat(score.apply("{body}")).isNotEqualTo(trained).isEqualTo(score.apply("mixed"));
    }

    @Test
    void aStopStringThatWouldCutOffTheNewRepliesIsDropped() throws IOException {
        String longer = file("longer.jsonl", "{\"ticket\": \"A table.\", \"party\": \"The END is near.\"}");
        String third = folder.resolve("third").toString();

        succeeded("train", "--method=sft", "--steps=1", "--model=" + first, "--data=" + longer, "--run=" + third);

        assertThat(format(third).limits().orElseThrow().stop()).isEqualTo(STOP.subList(1, 2));
    }

    @Test
    void aRecipeInheritsFromACheckpointAnExportAndAnAdapter() {
        String checkpoint = new RunFiles(Path.of(first)).checkpoint(1).toString();
        String merged = folder.resolve("merged").toString();
        String adapter = folder.resolve("adapter").toString();
        Waggle.run("export", checkpoint, "--out", merged);
        Waggle.run("export", first, "--out", adapter, "--adapter-only");

        for (String model : List.of(checkpoint, checkpoint + "/policy", merged, adapter)) {
            Recipe recipe = new RecipeReader(
                            PhasePlugin.components(),
                            new RunResolutionContext(
                                    storage(),
                                    SharedSpark.session().sparkContext().getConf()))
                    .read("my.yaml", "{models: '%s', task: '%s', rewards: random}".formatted(model, rows), List.of());

            assertThat(recipe.trained().prompts()).as(model).isEqualTo(PROMPTS);
            assertThat(((RowTask) recipe.task()).columns()).as(model).isEqualTo(COLUMNS);
            assertThat(recipe.phases().get(0).sampling().orElseThrow().stop())
                    .as(model)
                    .isEqualTo(STOP);
        }
    }

    @Test
    void aBegunSeriesKeepsItsOwnColumnsAndNotThoseOfItsBase() throws IOException {
        String both = file("both.jsonl", "{\"ticket\": \"A\", \"party\": \"1\", \"prompt\": \"B\", \"answer\": \"2\"}");
        String given = "{models: '%s', task: {path: '%s'%%s}, rewards: random}".formatted(first, both);
        TrainingRecipes recipes = new TrainingRecipes(
                new RunResolutionContext(
                        storage(), SharedSpark.session().sparkContext().getConf()),
                warning -> {});
        Recipe begun =
                recipes.read("my.yaml", given.formatted(", columns: {prompt: prompt, answer: answer}"), List.of());
        String unstated = given.formatted("");
        BegunRun last = new BegunRun(
                "recipe.yaml",
                new RecipeWriter(PhasePlugin.components()).write(begun),
                Optional.of(unstated),
                true,
                note -> {});

        assertThat(((RowTask) recipes.readToContinue("my.yaml", unstated, List.of(), last)
                                .task())
                        .columns())
                .isEqualTo(((RowTask) begun.task()).columns());
        assertThat(((RowTask) recipes.read("my.yaml", unstated, List.of()).task()).columns())
                .containsAllEntriesOf(COLUMNS);
    }

    @Test
    void aRenamedCheckpointNamesTheFolderOfItsModel() throws IOException {
        Path copy = folder.resolve("best");
        Files.createDirectories(copy.resolve("policy"));
        for (String file : List.of("manifest.json", "policy/adapter_config.json")) {
            Files.copy(new RunFiles(Path.of(first)).checkpoint(1).resolve(file), copy.resolve(file));
        }

        assertThatThrownBy(() -> format(copy.toString()))
                .hasMessageEndingWith("it is a checkpoint (name the folder of its model, %s/policy)", copy);
    }

    @Test
    void anEvaluationByAnotherRecipePromptsTheModelAsItWasTrained() throws IOException {
        String recipe = "{models: {policy: {path: '%s'}}, task: {path: '%s', held-out: 4}, phases: [sft]}";
        String unseen = file("unseen.jsonl", Files.readString(Path.of(rows)).replace("table", "room"));
        String open = file("open.yaml", recipe.formatted(MODEL, unseen));
        String stated = "--set=models.policy.prompts={type: chat, system: '%s'}";

        String inherited = succeeded("evaluate", first, "--json", "--recipe", open);

        assertThat(inherited)
                .isEqualTo(succeeded("evaluate", first, "--json", "--recipe", open, stated.formatted("Return JSON.")))
                .isNotEqualTo(succeeded("evaluate", first, "--json", "--recipe", open, stated.formatted("")));
    }

    @Test
    void generatePutsItsArgumentIntoTheTemplateOfTraining() {
        Function<String, String> reply =
                prompt -> Waggle.run("generate", first, prompt, "--stop=", "--temperature=0", "--max-tokens=12")
                        .out();

        assertThat(reply.apply("$1 {ticket}"))
                .isEqualTo(reply.apply("--chat=Extract: $1 {ticket}"))
                .isNotEqualTo(reply.apply("--chat=$1 {ticket}"));
    }

    @Test
    void generateEndsWhereTrainingDid() {
        String stopped = Waggle.run("generate", first, "Hello").out().strip();
        String whole = Waggle.run("generate", first, "Hello", "--stop", "").out();

        assertThat(stopped).doesNotContain(STOP);
        assertThat(whole.strip()).isNotEqualTo(stopped);
        assertThat(whole)
                .isEqualTo(Waggle.run("generate", first, "Hello", "--stop", "", "--max-tokens=4")
                        .out());
    }

    @Test
    void aTeacherWithAnotherFormatStopsTheRun() throws IOException {
        String recipe = """
                models: {policy: {path: '%s'}}
                task: {path: '%s', columns: {prompt: ticket}}
                phases: [{type: distillation, reference: {model: '%s'}}]
                """.formatted(MODEL, rows, first);
        String file = file("taught.yaml", recipe);

        Waggle.Outcome other = Waggle.run("check", file);
        Waggle.Outcome same = Waggle.run("check", file, "--set=models.policy.prompts.system=Return JSON.");

        assertThat(other.code()).isEqualTo(2);
        assertThat(other.out() + other.err()).contains("reference-prompts-differ", "system: Return JSON.");
        assertThat(same.code()).as(same.err()).isZero();
        assertThat(same.out() + same.err()).doesNotContain("reference-prompts-differ");
    }

    private static Storage storage() {
        return new Storage(new Configuration());
    }

    private static TrainedFormat format(String model) {
        return TableModel.open(SharedSpark.session(), model).model().format();
    }

    private static String file(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text).toString();
    }

    private static String succeeded(String... arguments) {
        Waggle.Outcome outcome = Waggle.spark(SharedSpark.MASTER, arguments);
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return outcome.out();
    }
}
