package org.waggle.driver.report.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.driver.train.phase.Reinforcement;

/** Finds phases that optimize a learned reward without a reference policy to limit the policy's drift. */
public final class RewardHacking {
    private RewardHacking() {}

    /**
     * Returns a hint that names every phase that optimizes a learned reward without a reference policy; empty if there
     * is none.
     */
    public static String hint(Recipe recipe) {
        List<String> found = new ArrayList<>();
        for (PhaseRecipe phase : recipe.phases()) {
            if (phase instanceof Reinforcement rl && rl.trains() && !rl.usesReference()) {
                List<String> learned = recipe.of(rl).rewards().entrySet().stream()
                        .filter(channel -> channel.getValue().kind().isLearned())
                        .map(Map.Entry::getKey)
                        .filter(rl.composer()::uses)
                        .toList();
                if (!learned.isEmpty()) {
                    found.add("phase %s optimises a learned reward (%s)"
                            .formatted(rl.name(), String.join(", ", learned)));
                }
            }
        }
        return found.isEmpty()
                ? ""
                : String.join(" and ", found) + " without a KL penalty, so the policy may exploit its errors; set "
                        + Term.KEY_AND_NUMBER.of("kl-coefficient", "0.05")
                        + " if the objective has that key, and evaluate with another reward";
    }
}
