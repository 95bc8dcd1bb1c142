package org.waggle.driver.run.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.driver.recipe.ShippedRecipe;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.ModelFolder;

class TemplateDateHintTest {
    private static final Path MODEL = Path.of("../executor/src/test/resources/golden/models/llama-tied");
    private static final String TOLD =
            "the chat template inserts today's date; it is fixed at 26 July 2024 to keep the run reproducible ";

    @TempDir
    private Path folder;

    private String told(String template, PromptRecipe prompts) throws IOException {
        for (String file : List.of("config.json", "model.safetensors", "tokenizer.json", "tokenizer_config.json")) {
            Path copy = folder.resolve(file);
            if (!Files.exists(copy)) {
                Files.copy(MODEL.resolve(file), copy);
            }
        }
        Files.writeString(folder.resolve("chat_template.jinja"), template);
        Recipe recipe = new ShippedRecipe("arithmetic-grpo.yaml").read(List.of());
        String node = recipe.allNodes().keySet().iterator().next();
        Model model = new ModelFolder(
                        new Storage(new Configuration()), new org.apache.hadoop.fs.Path(folder.toString()))
                .model(node, prompts);
        return TemplateDateHint.message(recipe, List.of(model));
    }

    @Test
    void aTemplateThatWritesTheDayIsTold() throws IOException {
        PromptRecipe chat = new PromptRecipe.Chat("", Map.of());
        assertThat(told("{{ strftime_now('%d') }}", chat))
                .isEqualTo(TOLD + "(the template has no variable to override it)");
        assertThat(told("{{ today if today is defined else strftime_now('%d') }}", chat))
                .isEqualTo(TOLD + "(to change the date, set today in models.policy.prompts.variables)");
    }

    @Test
    void nothingIsToldWhereNoPromptHasADay() throws IOException {
        String template = "{{ today if today is defined else strftime_now('%d') }}";
        assertThat(told(template, new PromptRecipe.Chat("", Map.of("today", "\"1\""))))
                .isEmpty();
        assertThat(told(template, new PromptRecipe.Plain())).isEmpty();
    }
}
