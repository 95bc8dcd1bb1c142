package org.waggle.driver.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.waggle.common.recipe.RecipeReader;
import org.waggle.common.recipe.TaskRecipe;
import org.waggle.executor.reward.judge.Judgements;

class TaskSpecTest {
    private static TaskRecipe read(String spec) {
        RecipeReader parts = RecipeOptions.parts();
        return parts.task("--task", spec, parts.rewards("--reward", "verdict").channels());
    }

    @Test
    void aTaskMayBeGivenWithRewards() {
        assertThat(read("{task: addition, rewards: {correct: numeric}}").rewards())
                .containsOnlyKeys("correct");
    }

    @Test
    void aTaskMayHaveOneOfItsOwn() {
        TaskRecipe recipe =
                read("{type: judgements, task: addition, judge: {type: judge, model: small, question: 'Right?'}}");

        assertThat(recipe.task()).isInstanceOf(Judgements.class);
        assertThat(recipe.rewards()).containsOnlyKeys("verdict");
    }
}
