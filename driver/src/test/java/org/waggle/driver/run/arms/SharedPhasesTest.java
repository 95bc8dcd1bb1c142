package org.waggle.driver.run.arms;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.driver.recipe.ShippedRecipe;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.executor.BuiltinPlugin;

class SharedPhasesTest {
    private static final RecipeWriter WRITER =
            new RecipeWriter(ComponentRegistry.of(new BuiltinPlugin(), new PhasePlugin()));

    /** With the phases warm-up (policy), judge and chosen (policy). */
    private static Recipe judged(String... overrides) throws IOException {
        return ShippedRecipe.withRewardModel(overrides);
    }

    private static List<String> shared(Recipe recipe, Recipe... others) {
        return new SharedPhases(List.of(others), WRITER)
                .of(recipe).stream()
                        .flatMap(first -> first.phases().stream())
                        .map(PhaseRecipe::name)
                        .toList();
    }

    @Test
    @Tag("slow")
    void armsShareThePhasesBeforeTheFirstThatDiffers() throws IOException {
        Recipe arm = judged();
        Recipe last = judged("phases.chosen.problems=32");
        Recipe judge = judged("phases.judge.steps=7");
        assertThat(shared(arm, arm, last, judge)).containsExactly("warm-up", "judge");
        assertThat(shared(judge, arm, last, judge)).containsExactly("warm-up");
        assertThat(shared(arm, arm, judged("seed=9"))).isEmpty();
    }

    @Test
    void whatIsSharedBeginsWithWhatMoreArmsShare() throws IOException {
        Recipe[] arms = {judged(), judged("phases.chosen.problems=32"), judged("phases.judge.steps=7")};
        Recipe both = new SharedPhases(List.of(arms), WRITER).of(arms[0]).orElseThrow();
        assertThat(shared(both, arms)).containsExactly("warm-up");
    }

    @Test
    void aPolicyThatGetsACriticBeginsAnew() throws IOException {
        Recipe plain = new ShippedRecipe("uneven-sums.yaml").read(List.of());
        Recipe critic = new ShippedRecipe("uneven-sums.yaml")
                .read(List.of("phases.rl.advantage=gae", "phases.rl.objective=actor-critic"));
        assertThat(shared(critic, plain)).isEmpty();
        assertThat(shared(plain, critic)).containsExactly("warm-up");
    }

    @Test
    void aPublishedModelIsNoJudgeBeforeItIsTrained() throws IOException {
        String published = "models.judge={path: SmolLM2-135M-Instruct}";
        Recipe arm = judged(published);
        assertThat(shared(arm, judged(published, "phases.judge.steps=7"))).isEmpty();
        assertThat(shared(arm, judged(published, "phases.chosen.problems=32"))).containsExactly("warm-up", "judge");
    }
}
