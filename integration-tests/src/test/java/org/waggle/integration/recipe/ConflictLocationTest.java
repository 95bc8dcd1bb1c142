package org.waggle.integration.recipe;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.driver.recipe.ShippedRecipe;

class ConflictLocationTest {
    private static final String RECIPE = """
            models: {policy: ./small}
            task: addition
            rewards: math
            phases: [grpo]
            episodes: {max-turns: 2}
            environment:
              type: trl
              file: tools.py
              tools: [add]
              max-tool-calling-iterations: 5
            """;

    @Test
    void aConflictIsReportedAtTheLineOfTheKeyThatItCarries() {
        RecipeReader reader = new RecipeReader(ShippedRecipe.REGISTRY, new ShippedRecipe("arithmetic-grpo.yaml"));
        assertThatThrownBy(() -> reader.read("my.yaml", RECIPE, List.of()))
                .hasMessage(
                        "Invalid environment.max-tool-calling-iterations: 5 (must be less than episodes.max-turns, 2), my.yaml line 10");
    }
}
