package org.waggle.driver.cli.training;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ComparisonInputTest {
    @Test
    void editingARecipeDoesNotChangeLaterRuns(@TempDir Path folder) throws IOException {
        Path recipe = Files.writeString(folder.resolve("recipe.yaml"), "name: before");
        Path arms = Files.writeString(
                folder.resolve("arms.yaml"),
                "{name: c, seeds: [1, 2], metric: a/b, columns: [], arms: [{name: a, recipe: recipe.yaml, set: []}]}");
        ComparisonInput input = new ComparisonInput(arms, List.of());
        assertThat(input.existingRecipes()).hasSize(1);

        Files.writeString(recipe, "name: after");

        assertThat(input.recipe(input.file().arms().get(0)).text()).isEqualTo("name: before");
    }
}
