package org.waggle.driver.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.Manifest;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.ToolFormat;
import org.waggle.common.recipe.resolve.StoredPrompts;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.driver.cli.option.ModelOptions;
import org.waggle.driver.cli.option.Storages;
import org.waggle.driver.recipe.ShippedRecipe;
import org.waggle.executor.engine.ScoredToken;
import org.waggle.executor.engine.config.ClassifierConfig;
import org.waggle.executor.model.ModelMigration;
import org.waggle.executor.model.Models;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Scores of imported models are those of transformers 5.23; scores of end-of-turn models are those of 57434d2c. */
@Tag("slow")
class RewardModelTest {
    private static final Path MODELS =
            Path.of("src/test/resources/reward-models").toAbsolutePath();
    private static final String LINE = "{\"prompt\": \"Name a river.\", \"completion\": \"The Rhine.\"}";
    private static final double AT_LAST_TOKEN = 0.89991;
    private static final double AT_END_OF_TURN = 2.14630;
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path folder;

    private static Said reward(Path model, String keys, String line) {
        return Said.to(line, "reward", "{type: model, model: %s, %s}".formatted(model, keys));
    }

    private static double score(Path model, String keys) throws IOException {
        return score(reward(model, keys, LINE));
    }

    private static double score(Said said) throws IOException {
        assertThat(said.code()).as(said.err()).isZero();
        return JSON.readTree(said.out()).get("reward").doubleValue();
    }

    private Path copy(String name, String to, Consumer<ObjectNode> config) throws IOException {
        Path copy = Files.createDirectories(folder.resolve(to));
        try (Stream<Path> files = Files.list(MODELS.resolve(name))) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
        ObjectNode json = (ObjectNode) JSON.readTree(copy.resolve("config.json").toFile());
        config.accept(json);
        Files.writeString(copy.resolve("config.json"), json.toString());
        return copy;
    }

    private Path exported(Path model) {
        Path out = folder.resolve("exported");
        Said said = Said.to("", "export", model.toString(), "--out", out.toString());
        assertThat(said.code()).as(said.err()).isZero();
        return out;
    }

    @Test
    void theScoreIsReadAtTheLastTokenOfTheTemplate() throws IOException {
        assertThat(score(MODELS.resolve("one-label"), "")).isCloseTo(AT_LAST_TOKEN, within(1e-4));
        assertThat(score(copy("one-label", "eos", config -> config.put("pad_token_id", 2)), ""))
                .isCloseTo(AT_LAST_TOKEN, within(1e-4));
    }

    @Test
    void aBadModelOrSettingIsRejectedBeforeAnyInput() throws IOException {
        Path unsupported = copy("one-label", "mamba", config -> config.put("model_type", "mamba"));
        Path ranked = Files.writeString(folder.resolve("ranked.jsonl"), "not JSON");
        Said evaluated = Said.to(
                "",
                "evaluate",
                "--ranked",
                ranked.toString(),
                "--reward",
                "{type: model, model: %s}".formatted(unsupported));
        assertThat(evaluated.err().strip())
                .contains("unsupported model_type: mamba")
                .endsWith("(rewards.model)");

        Said scored = reward(MODELS.resolve("two-labels"), "label: good", "");
        assertThat(scored.code()).isEqualTo(2);
        assertThat(scored.err().strip()).contains("Invalid label: good").endsWith("(rewards.model)");
    }

    @Test
    void trailingPaddingIsNotScored() throws IOException {
        try (Tokenizer tokenizer = Tokenizer.open(MODELS.resolve("one-label"))) {
            Path model = copy(
                    "one-label",
                    "newline",
                    config -> config.put("pad_token_id", tokenizer.encode("\n")[0]));
            assertThat(score(model, "")).isCloseTo(AT_END_OF_TURN, within(1e-4));
        }
    }

    @Test
    void withoutLabelsInTheConfigurationTheHeadGivesTheirNumber() throws IOException {
        Path model = copy("one-label", "bare", config -> config.remove(List.of("id2label", "label2id")));
        assertThat(score(model, "")).isCloseTo(AT_LAST_TOKEN, within(1e-4));
        assertThat(exported(model).resolve("config.json"))
                .content()
                .contains("LABEL_0")
                .doesNotContain("LABEL_1");
    }

    @Test
    void aLabelIsChosenByNameOrIndexAndItsProbabilityIsASoftmax() throws IOException {
        Path model = MODELS.resolve("two-labels");
        double positive = score(model, "label: POSITIVE");
        double negative = score(model, "label: 0");
        double probability = Math.exp(positive) / (Math.exp(positive) + Math.exp(negative));
        assertThat(positive).isCloseTo(0.42598, within(1e-4));
        assertThat(score(model, "heads: mean")).isCloseTo((positive + negative) / 2, within(1e-9));
        assertThat(score(model, "label: 1, output: probability")).isCloseTo(probability, within(1e-9));
        assertThat(score(model, "label: 1, output: log-probability")).isCloseTo(Math.log(probability), within(1e-9));
        assertThat(score(model, "label: 1, separator: ';', of-steps: product")).isCloseTo(probability, within(1e-9));
    }

    @Test
    void independentLabelsHaveASigmoid() throws IOException {
        Path model = copy("two-labels", "multi", config -> config.put("problem_type", "multi_label_classification"));
        assertThat(score(model, "label: 1, output: probability")).isCloseTo(1 / (1 + Math.exp(-0.42598)), within(1e-4));
        assertThat(score(MODELS.resolve("one-label"), "output: probability"))
                .isCloseTo(1 / (1 + Math.exp(-AT_LAST_TOKEN)), within(1e-4));
    }

    @ParameterizedTest
    @CsvSource({"'', Missing value: label", "label: good, Invalid label: good", "label: 2, Invalid label: 2"})
    void aMissingOrUnknownLabelIsRejectedWithTheNames(String keys, String message) {
        Said said = reward(MODELS.resolve("two-labels"), keys, LINE);
        assertThat(said.code()).isEqualTo(2);
        assertThat(said.err()).contains(message, "NEGATIVE, POSITIVE").hasLineCount(1);
    }

    @ParameterizedTest
    @CsvSource({"end-of-turn, -0.0428571", "end-of-turn-lora, -0.0168553"})
    void aModelOfAnEarlierReleaseKeepsItsScoresAlsoAfterExport(String name, double expected) throws IOException {
        assertThat(score(MODELS.resolve(name), "")).isCloseTo(expected, within(1e-5));
        assertThat(score(exported(MODELS.resolve(name)), "")).isCloseTo(expected, within(1e-5));
    }

    @Test
    void aClassifierThatAnEarlierReleaseFineTunedIsRecognizedByItsRun() throws IOException {
        Path model = copy("one-label", "run/checkpoints/step-000001/judge", config -> {});
        Files.writeString(folder.resolve("run/recipe.yaml"), "name: run");
        assertThat(score(model, "")).isCloseTo(AT_END_OF_TURN, within(1e-4));
        assertThat(score(exported(model), "")).isCloseTo(AT_END_OF_TURN, within(1e-4));
    }

    @Test
    void aRunThatAnEarlierReleaseBeganKeepsItsPosition() throws IOException {
        Recipe recipe = ShippedRecipe.withRewardModel("models.judge=" + MODELS.resolve("base")).parts().stream()
                .filter(part -> !part.phases().get(0).objective().trainsWriter())
                .findFirst()
                .orElseThrow();
        Storage storage = Storages.open();
        RunFolder run = new RunFolder(storage.qualified(folder.toString()));
        Files.writeString(folder.resolve("recipe.yaml"), "name: run");
        ClassifierConfig begun = ClassifierConfig.of(
                Models.ofRun(recipe, storage, run).get(0).spec().files());
        ModelMigration.markNewRun(recipe, storage, run);
        ClassifierConfig fresh = ClassifierConfig.of(
                Models.ofRun(recipe, storage, run).get(0).spec().files());

        assertThat(begun.scoredToken()).isEqualTo(ScoredToken.END_OF_TURN);
        assertThat(begun.padding()).isEqualTo(-1);
        assertThat(fresh.scoredToken()).isEqualTo(ScoredToken.LAST);
        assertThat(fresh.padding()).isZero();
    }

    @Test
    void aRunThatContinuesAnAdapterResumesWithTheTokenizerOfItsCheckpoint() throws IOException {
        Recipe recipe =
                ShippedRecipe.withRewardModel("models.judge=" + MODELS.resolve("end-of-turn-lora")).parts().stream()
                        .filter(part -> !part.phases().get(0).objective().trainsWriter())
                        .findFirst()
                        .orElseThrow();
        Storage storage = Storages.open();
        RunFolder run = new RunFolder(storage.qualified(folder.toString()));
        CheckpointStore store = new CheckpointStore(storage, run.checkpoints());
        String template = "{% for m in messages %}{{ m.content }}<|im_end|>{% endfor %}";
        store.begin(1);
        var files = new ArrayList<>(List.of(store.write(1, "judge/chat_template.jinja", template.getBytes(UTF_8))));
        for (String name : List.of("config.json", "tokenizer.json", "tokenizer_config.json")) {
            files.add(store.write(
                    1,
                    "judge/" + name,
                    Files.readAllBytes(MODELS.resolve("base").resolve(name))));
        }
        store.commit(new Manifest(
                Manifest.VERSION, "run", 1, 1, "verifier", "2026-01-01T00:00:00Z", files, JSON.createObjectNode()));

        assertThat(Models.ofRun(recipe, storage, run).get(0).spec().files())
                .containsEntry("chat_template.jinja", template);
    }

    @Test
    void aPolicyWithAnUnusedTensorOpensAfterTheRewardModelsCheckpoint() throws IOException {
        Path policy = copy(
                "one-label",
                "policy",
                config -> config.put("tie_word_embeddings", true)
                        .putArray("architectures")
                        .add("LlamaForCausalLM"));
        Recipe recipe = ShippedRecipe.withRewardModel("models.policy=" + policy);
        Storage storage = Storages.open();
        RunFolder run = new RunFolder(storage.qualified(folder.resolve("run").toString()));
        CheckpointStore store = new CheckpointStore(storage, run.checkpoints());
        store.begin(1);
        var files = List.of(store.write(1, "judge/model.safetensors", new byte[1]));
        store.commit(new Manifest(
                Manifest.VERSION, "run", 1, 1, "verifier", "2026-01-01T00:00:00Z", files, JSON.createObjectNode()));

        assertThat(Models.ofRun(recipe, storage, run).get(0).hints())
                .map(Warning::message)
                .singleElement()
                .asString()
                .contains("score.weight");
    }

    @Test
    void aSavedSystemMessageIsScoredLikeOneInTheConversation() throws IOException {
        Path model = copy("one-label", "system", config -> {});
        Files.writeString(
                model.resolve("waggle_prompts.yaml"),
                StoredPrompts.write(new PromptRecipe.Chat("Be brief.", Map.of())));
        String chat = LINE.replace(
                "\"Name a river.\"",
                "[{\"role\": \"system\", \"content\": \"Be brief.\"}, {\"role\": \"user\", \"content\": \"Name a river.\"}]");
        assertThat(score(exported(model), ""))
                .isEqualTo(score(reward(MODELS.resolve("one-label"), "", chat)))
                .isNotCloseTo(AT_LAST_TOKEN, within(1e-3));
    }

    @Test
    void exportKeepsTheSentencePieceModelAndThePromptSettingsOfTheRun() throws IOException {
        Path model = copy("base", "run/checkpoints/step-000001/ben", config -> {});
        byte[] binary = {0, -1, -128, 10, -61};
        Files.write(model.resolve("tokenizer.model"), binary);
        Files.writeString(folder.resolve("run/recipe.yaml"), """
                nodes: {ben: {model: policy}}
                models: {policy: {prompts: {type: chat, system: Be brief., variables: {enable_thinking: "false"}}}}
                """);
        Path out = exported(model);
        assertThat(out.resolve("tokenizer.model")).hasBinaryContent(binary);
        assertThat(new ModelOptions()
                        .read(Storages.open(), out.toString())
                        .spec()
                        .prompts())
                .isEqualTo(new PromptRecipe.Chat(
                        "Be brief.", Map.of("enable_thinking", "false"), ToolFormat.TEMPLATE_JSON));
    }
}
