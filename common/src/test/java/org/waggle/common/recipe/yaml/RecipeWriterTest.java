package org.waggle.common.recipe.yaml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Records;
import org.waggle.common.recipe.AdapterRecipe;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.RecipeTestPlugin;
import org.waggle.common.recipe.TestRecipes;
import org.waggle.common.spi.ComponentRegistry;

class RecipeWriterTest {
    private final TestRecipes sound = TestRecipes.sound();
    private final RecipeWriter writer = new RecipeWriter(ComponentRegistry.of(new RecipeTestPlugin()));

    @Test
    void whatIsWrittenReadsBackEqual() {
        Recipe recipe = sound.read();

        assertThat(new TestRecipes(writer.write(recipe)).read()).isEqualTo(recipe);
    }

    @Test
    void keysStandInTheOrderOfTheRecordsWithTypeFirst() {
        assertThat(writer.write(sound.read())).startsWith("""
            format: 1
            name: sound
            seed: 1
            models:
              policy:
                type: random-llama
                alphabet: 0123456789+=
                hidden-size: 64
                intermediate-size: 176
                layers: 2
                heads: 4
                key-value-heads: 2
                max-positions: 32
                rope-theta: 10000
                tied-embeddings: true
                init-std: 0.02
                chat-template: ""
            task:
              type: addition
              max-operand: 99
            environment: none
            episodes:
              max-turns: 10
              max-turn-tokens: 0
              max-observation-tokens: 256
              max-prompt-tokens: 2048
              max-context-tokens: 0
              malformed-calls: observe
            rewards:
              correct: exact-match
            evaluators:
              held-out:
                type: pass-at-k
                problems: 256
            """).contains("\n      epsilon: 1e-8\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0123456789",
                "yes",
                "null",
                " :#-'\"\\",
                "\n\t\u0007",
                "é✓😀",
                "~",
                "1e5",
                "*a",
                "{}",
                "0x1F",
                "2020-01-01"
            })
    void anyTextReadsBackEqual(String text) {
        ModelRecipe model =
                new ModelRecipe.Pretrained(text, new PromptRecipe.Plain(), new AdapterRecipe.None(), List.of());

        assertThat(reread(model)).isEqualTo(model);
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.1, 1e-300, 4.9e-324, 123456789.12345679, 1e22, Double.MAX_VALUE, 1.0 / 3})
    void anyNumberReadsBackEqual(double number) {
        ModelRecipe model = new ModelRecipe.RandomLlama("01", 64, 176, 2, 4, 2, 32, number, true, number, "");

        assertThat(reread(model)).isEqualTo(model);
    }

    @Test
    void equalRecipesHaveEqualTextsHoweverTheirFilesLook() {
        Recipe otherwise = sound.with("selector: all", "selector: {type: all} # everything")
                .with("learning-rate: 1e-3", "learning-rate: 0.0010")
                .read();

        assertThat(writer.write(otherwise)).isEqualTo(writer.write(sound.read()));
        assertThat(writer.write(sound.read("seed=2"))).isNotEqualTo(writer.write(sound.read()));
    }

    @Test
    void aKeyAtItsDefaultIsWrittenToo() {
        assertThat(writer.write(sound.read())).contains("\ntrackers: []\n");
    }

    @Test
    void aComponentThatNobodyRegisteredCannotBeWritten() {
        RecipeWriter ignorant = new RecipeWriter(ComponentRegistry.of());

        assertThatThrownBy(() -> ignorant.write(sound.read()))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage(
                        "Cannot name org.waggle.common.recipe.RecipeTestPlugin$Addition: it isn't registered as a Task");
    }

    private ModelRecipe reread(ModelRecipe model) {
        Recipe recipe = sound.read();
        Recipe changed = Records.with(recipe, "models", Map.of("policy", model));
        Recipe read = new TestRecipes(writer.write(changed)).read();
        return Objects.requireNonNull(read.models().get("policy"));
    }
}
