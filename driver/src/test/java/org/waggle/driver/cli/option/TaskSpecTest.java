package org.waggle.driver.cli.option;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.waggle.common.recipe.TaskRecipe;
import org.waggle.common.recipe.resolve.RecipeReader;

class TaskSpecTest {
    private static TaskRecipe read(String spec) {
        RecipeReader parts = RecipeOptions.parts();
        return parts.task(
                "--task", spec, parts.rewards("--reward", "exact-match").channels());
    }

    @Test
    void aTaskMayBeGivenWithRewards() {
        assertThat(read("{task: addition, rewards: {correct: numeric}}").rewards())
                .containsOnlyKeys("correct");
    }
}
