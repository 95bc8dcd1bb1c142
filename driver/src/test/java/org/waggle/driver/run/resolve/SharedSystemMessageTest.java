package org.waggle.driver.run.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.BegunRun;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.common.storage.Storage;
import org.waggle.driver.train.phase.PhasePlugin;

@Tag("slow")
class SharedSystemMessageTest {
    private static final String SYSTEM = "{'role': 'system', 'content': 'Be ${brief}: #1.\\nThanks.'}, ";
    private static final String MESSAGE = "Be ${brief}: #1.\nThanks.";
    private static final String TURNS = "{'role': 'user', 'content': 'Q'}, {'role': 'assistant', 'content': 'A'}";
    private static final String CHAT = "{'messages': [" + SYSTEM + TURNS + "]}\n";

    private final TrainingRecipes recipes = new TrainingRecipes(
            new RunResolutionContext(
                    new Storage(new Configuration()),
                    new SparkConf(false).setMaster("local[1]").set("spark.ui.enabled", "false")),
            warning -> {});

    @TempDir
    private Path folder;

    private String yaml(String phase, String rows) throws IOException {
        Path data = Files.writeString(Files.createTempFile(folder, "rows", ".jsonl"), rows.replace('\'', '"'));
        return """
                models:
                  policy:
                    path: src/test/resources/reward-models/base
                    chat-template: "{%% for m in messages %%}{{ m.content }}<|im_end|>{%% endfor %%}"
                task: '%s'
                phases: [{type: %s}]
                """.formatted(data, phase);
    }

    private String system(String yaml, String... overrides) {
        return ((PromptRecipe.Chat) recipes.read("recipe.yaml", yaml, List.of(overrides))
                        .trained()
                        .prompts())
                .system();
    }

    @Test
    void theMessageOfAllConversationsOrPairsBecomesTheModels() throws IOException {
        String pair = "{'chosen': [%1$s%2$s], 'rejected': [%1$s%3$s]}\n"
                .formatted(SYSTEM, TURNS, TURNS.replace("'A'", "'B'"));

        assertThat(system(yaml("sft", CHAT.repeat(3)))).isEqualTo(MESSAGE);
        assertThat(system(yaml("dpo", pair.repeat(3)))).isEqualTo(MESSAGE);
    }

    @Test
    void oneRowWithAnotherMessageOrWithNoneLeavesTheModelWithout() throws IOException {
        assertThat(system(yaml("sft", CHAT.repeat(300) + CHAT.replace("brief", "long"))))
                .isEmpty();
        assertThat(system(yaml("sft", CHAT.repeat(300) + CHAT.replace(SYSTEM, ""))))
                .isEmpty();
    }

    @Test
    void aStatedMessageAndTrlsPreprocessingAreLeftAlone() throws IOException {
        assertThat(system(yaml("sft", CHAT), "models.policy.prompts={type: chat, system: Mine.}"))
                .isEqualTo("Mine.");
        assertThat(system(yaml("sft", CHAT), "models.policy.prompts.system=''")).isEmpty();
        assertThat(system(yaml("sft", CHAT), "task.preprocessing=trl")).isEmpty();
    }

    private static boolean joins(Recipe recipe) {
        return ((PromptRecipe.Chat) recipe.trained().prompts()).joinsSystem();
    }

    @Test
    void aStatedMessageJoinsThoseOfTheRowsUnlessTheRunHasBegunWithoutThat() throws IOException {
        String prompts = "    prompts: {system: Mine.}\ntask:";
        String bare = CHAT.replace(SYSTEM, "");
        String given = yaml("sft", bare.repeat(3) + CHAT).replace("task:", prompts);
        Recipe chosen = recipes.read("recipe.yaml", given, List.of());
        String stored = new RecipeWriter(PhasePlugin.components()).write(chosen);

        assertThat(joins(chosen)).isTrue();
        assertThat(joins(recipes.read("recipe.yaml", yaml("sft", bare).replace("task:", prompts), List.of())))
                .isFalse();
        for (String recipe :
                List.of(stored, stored.replaceAll("(?m)^ *joins-system: true\n|, joins-system: true", ""))) {
            BegunRun run = new BegunRun("recipe.yaml", recipe, Optional.of(given), false, line -> {});
            assertThat(joins(recipes.readToContinue("recipe.yaml", given, List.of(), run)))
                    .isEqualTo(recipe.contains("joins-system"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "prompts: chat", "prompts: {variables: {a: '1'}}"})
    void aBegunRunKeepsItsMessage(String prompts) throws IOException {
        String given = yaml("sft", CHAT).replace("task:", "    " + prompts + "\ntask:");
        Recipe chosen = recipes.read("recipe.yaml", given, List.of());
        String stored = new RecipeWriter(PhasePlugin.components()).write(chosen);
        BegunRun run = new BegunRun("recipe.yaml", stored, Optional.of(given), false, line -> {});

        assertThat(((PromptRecipe.Chat) chosen.trained().prompts()).system()).isEqualTo(MESSAGE);
        assertThat(recipes.readToContinue("recipe.yaml", given, List.of(), run)).isEqualTo(chosen);
    }
}
