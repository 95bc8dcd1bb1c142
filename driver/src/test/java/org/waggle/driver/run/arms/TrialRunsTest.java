package org.waggle.driver.run.arms;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.waggle.common.recipe.WarningsRecipe;
import org.waggle.driver.recipe.ShippedRecipe;

class TrialRunsTest {
    @Test
    void aTrialOfAStrictRunIsExcusedOnlyFromTheWarningsOfTraining() throws IOException {
        WarningsRecipe rule = TrialRuns.asTrial(ShippedRecipe.withRewardModel("warnings.strict=true"))
                .warnings();

        assertThat(List.of("constant-reward", "gradient-explosion", "tracker-failure", "no-update"))
                .noneMatch(rule::forbids);
        assertThat(List.of("unread-columns", "vllm-unavailable", "damaged-checkpoint"))
                .allMatch(rule::forbids);
    }
}
