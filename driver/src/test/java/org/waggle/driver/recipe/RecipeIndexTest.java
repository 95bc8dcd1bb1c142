package org.waggle.driver.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RecipeIndexTest {
    private static final Path RECIPES = Path.of("..", "recipes");
    private static final Pattern RECIPE_LINK = Pattern.compile("]\\(([^)]+\\.yaml)\\)");

    @Test
    void theIndexLinksEveryRecipe() throws IOException {
        List<Path> linked = RECIPE_LINK
                .matcher(Files.readString(RECIPES.resolve("README.md")))
                .results()
                .map(link -> RECIPES.resolve(link.group(1)))
                .toList();

        try (Stream<Path> files = Files.walk(RECIPES)) {
            assertThat(files.filter(file -> file.toString().endsWith(".yaml")))
                    .as("recipes that recipes/README.md must link")
                    .isNotEmpty()
                    .hasSameElementsAs(linked);
        }
    }
}
