package org.waggle.integration.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.driver.recipe.ShippedRecipe;

class RecipesTest {
    @ParameterizedTest
    @MethodSource("recipes")
    void everyRecipeIsNamedAsItsFile(Path file) throws IOException {
        assertThat(new ShippedRecipe(file).read(List.of()).name() + ".yaml")
                .isEqualTo(file.getFileName().toString());
    }

    /** A run keeps the complete recipe, which is read without defaults, by later versions too. */
    @ParameterizedTest
    @MethodSource("recipes")
    @Tag("slow")
    void aCompleteRecipeSaysAllThatTheShortOneMeans(Path file) throws IOException {
        ShippedRecipe shipped = new ShippedRecipe(file);
        String complete = shipped.complete();

        assertThat(new RecipeReader(ShippedRecipe.REGISTRY).read("complete", complete, List.of()))
                .isEqualTo(shipped.read(List.of()));
        assertThat(new RecipeReader(ShippedRecipe.REGISTRY, shipped).read("complete", complete, List.of()))
                .isEqualTo(shipped.read(List.of()));
    }

    /** Runs of 0.1.0 have recipes without the keys that came later, which then are as things were. */
    @ParameterizedTest
    @ValueSource(strings = {"qwen3-0.6b-gsm8k-grpo", "smollm2-dpo"})
    void aCompleteRecipeOfTheFirstVersionIsRead(String name) throws IOException {
        String complete = Files.readString(Path.of("src/test/resources/0.1.0", name + ".yaml"));

        assertThat(new RecipeReader(ShippedRecipe.REGISTRY)
                        .read(name, complete, List.of())
                        .name())
                .isEqualTo(name);
    }

    @ParameterizedTest
    @MethodSource("recipes")
    void everyRecipeBeginsWithWhatItShowsAndHowToRunIt(Path file) throws IOException {
        assertThat(Files.readString(file))
                .startsWith("# ")
                .containsPattern("#   ./waggle (train|scheduled) recipes/" + file.getFileName());
    }

    static List<Path> recipes() throws IOException {
        try (Stream<Path> files = Files.list(ShippedRecipe.FOLDER)) {
            return files.filter(file -> file.toString().endsWith(".yaml"))
                    .sorted()
                    .toList();
        }
    }
}
