package org.waggle.driver.report.health;

import java.util.List;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.driver.train.phase.Reinforcement;
import org.waggle.executor.learn.advantage.NoAdvantage;

/** Finds phases that estimate a policy gradient from samples which do not follow the policy. */
public final class GuidedTraining {
    private GuidedTraining() {}

    /**
     * Returns a hint that names every phase that estimates a policy gradient from samples that do not follow the
     * policy's distribution; empty if there is none.
     */
    public static String hint(Recipe recipe) {
        List<String> names = recipe.phases().stream()
                .filter(phase -> phase instanceof Reinforcement rl
                        && rl.trains()
                        && rl.sampler().isGuided()
                        && !(rl.advantage() instanceof NoAdvantage))
                .map(PhaseRecipe::name)
                .toList();
        return names.isEmpty()
                ? ""
                : "the policy gradient of phase %s is biased: its sampler selects or steers completions, and no importance ratio corrects for that (use the sampler plain, or the method raft)"
                        .formatted(String.join(", ", names));
    }
}
