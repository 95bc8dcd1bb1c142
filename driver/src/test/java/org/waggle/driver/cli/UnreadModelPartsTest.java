package org.waggle.driver.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.recipe.resolve.StoredPrompts;
import org.waggle.executor.model.SavedSettings;

@Tag("slow")
class UnreadModelPartsTest {
    private static final Path GOLDEN = Path.of("../executor/src/test/resources/golden");
    private static final String QWEN = """
            {"do_sample": true, "repetition_penalty": 1.1, "temperature": 0.7, "top_p": 0.8, "top_k": 20}""";
    private static final String RECIPE = """
            models: {policy: {path: %s%s}}
            task: addition
            rewards: exact-match
            evaluators: {}
            phases: [%s]
            """;
    private static final String GRPO = "{type: grpo, steps: 1, sampler: {settings: {max-tokens: 4}}}";

    @TempDir
    private Path folder;

    private Path model = Path.of("");

    @BeforeEach
    void copyAModel() throws IOException {
        model = copy("models/llama-tied", folder.resolve("model"));
    }

    @Test
    void checkRefusesAnAdapterThatVerlLeftInASubfolder() throws IOException {
        copy("lora-qwen3", model.resolve("lora_adapter"));

        Said said = checked(GRPO, "");

        assertThat(said.code()).isEqualTo(2);
        assertThat(said.err()).contains("Cannot start the run", "lora_adapter/adapter_model.safetensors");
    }

    @Test
    void neitherGenerateNorExportUsesTheBaseBesideSuchAnAdapter() throws IOException {
        copy("lora-qwen3", model.resolve("lora_adapter"));
        Path out = folder.resolve("exported");

        for (Said said : List.of(
                Said.to("", "generate", model.toString(), "3 + 4"),
                Said.to("", "export", model.toString(), "--out", out.toString()))) {
            assertThat(said.code()).isEqualTo(2);
            assertThat(said.err()).contains("Cannot continue", "/lora_adapter as the model");
        }
        assertThat(out).doesNotExist();
    }

    @Test
    void generateAppliesTheChatTemplateToAnArgumentButNotToPlainText() {
        String asChat = generated("--chat=3 + 4");

        assertThat(generated("3 + 4")).isEqualTo(asChat);
        assertThat(generated("--prompt=3 + 4")).startsWith("3 + 4").isNotEqualTo(asChat);
    }

    @Test
    void generateContinuesTheTextOfAModelThatWasTrainedOnDocuments() throws IOException {
        Files.writeString(
                model.resolve(SavedSettings.COLUMNS_FILE),
                StoredPrompts.writeColumns(Map.of("prompt", "text"), Map.of(), ""));

        assertThat(generated("3 + 4")).isEqualTo(generated("--prompt=3 + 4"));
    }

    @Test
    void generateNamesEachIgnoredSettingInOneHint() throws IOException {
        generation("{\"eos_token_id\": 2, \"stop_strings\": [\"A\"], \"repetition_penalty\": 1.1, \"num_beams\": 4}");

        Said said = Said.to("", "generate", model.toString(), "3 + 4", "--max-tokens", "2");

        assertThat(said.code()).as(said.err()).isZero();
        assertThat(said.err()).containsOnlyOnce("hint: the model sets num_beams 4 in its");
    }

    @Test
    void recommendedSamplingSettingsDoNotConcernTraining() throws IOException {
        generation(QWEN);

        assertThat(check(GRPO, "")).doesNotContain("generation_config.json");
    }

    @Test
    void stopStringsAreTheDefaultOfASampler() throws IOException {
        generation("{\"stop_strings\": [\"A\"]}");

        assertThat(check(GRPO, "")).contains("the model's stop_strings").doesNotContain("which Waggle ignores");
        assertThat(check("{type: grpo, steps: 1, sampler: {settings: {max-tokens: 2, stop: []}}}", ""))
                .contains("which Waggle ignores")
                .doesNotContain("the model's stop_strings");
    }

    @Test
    void suppressedTokensConcernOnlyARunThatSamples() throws IOException {
        generation("{\"suppress_tokens\": [5]}");

        assertThat(check(GRPO, "")).contains("suppress_tokens");
        assertThat(check("{type: sft, steps: 1}", "")).doesNotContain("suppress_tokens");
    }

    @Test
    void aRecipesChatTemplateReplacesTheProcessorsToo() throws IOException {
        Files.writeString(model.resolve("chat_template.json"), "{\"chat_template\": \"Old\"}");

        assertThat(check(GRPO, "")).contains("chat_template.json");
        assertThat(check(GRPO, ", chat-template: '{{ messages[0].content }}'")).doesNotContain("chat_template.json");
    }

    private void generation(String json) throws IOException {
        Files.writeString(model.resolve("generation_config.json"), json);
    }

    private String generated(String prompt) {
        Said said = Said.to("", "generate", model.toString(), prompt, "--max-tokens=4", "--temperature=0");
        assertThat(said.code()).as(said.err()).isZero();
        return said.out();
    }

    private Said checked(String phase, String modelKeys) throws IOException {
        Path recipe = Files.writeString(folder.resolve("recipe.yaml"), RECIPE.formatted(model, modelKeys, phase));
        return Said.to("", "check", recipe.toString());
    }

    private String check(String phase, String modelKeys) throws IOException {
        Said said = checked(phase, modelKeys);
        assertThat(said.code()).as(said.err()).isZero();
        return said.out() + said.err();
    }

    private static Path copy(String name, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.list(GOLDEN.resolve(name))) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
        return to;
    }
}
