package org.waggle.driver.run.arms;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.waggle.common.recipe.ModelRecipe.Pretrained;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.executor.model.policy.ValueHead;

/**
 * Finds the leading phases that arms of a comparison share, with identical settings and seed, so that they run only
 * once.
 *
 * @param arms the recipes of all arms and seeds
 * @param writer serializes recipes for comparison
 */
record SharedPhases(Collection<Recipe> arms, RecipeWriter writer) {
    private static final String NAME = "warm-up";

    /**
     * Returns the longest proper prefix of a recipe's phases that another arm shares and that can run alone, if any.
     */
    Optional<Recipe> of(Recipe recipe) {
        int max = arms.stream().mapToInt(arm -> commonPhases(recipe, arm)).max().orElse(0);
        return IntStream.iterate(max, count -> count > 0, count -> count - 1)
                .filter(count -> isSelfContained(recipe, count))
                .mapToObj(count -> firstPhases(recipe, count))
                .findFirst();
    }

    /**
     * Returns the number of leading phases that the two recipes share, or 0 if they share all phases of {@code recipe}.
     */
    private int commonPhases(Recipe recipe, Recipe arm) {
        int max = Math.min(recipe.phases().size(), arm.phases().size());
        int count = 0;
        while (count < max && text(recipe, count + 1).equals(text(arm, count + 1))) {
            count++;
        }
        return count == recipe.phases().size() ? 0 : count;
    }

    private String text(Recipe recipe, int count) {
        return writer.write(firstPhases(recipe, count));
    }

    /**
     * Returns the recipe cut to its first {@code count} phases. If those phases sample no rollouts, the result gets a
     * fixed name, so that differently named recipes can share it. Otherwise it keeps its name, which is recorded with
     * the rollouts.
     */
    private static Recipe firstPhases(Recipe recipe, int count) {
        List<PhaseRecipe> phases = recipe.phases().subList(0, count);
        boolean hasSamples =
                phases.stream().anyMatch(phase -> phase.failedReward().isPresent());
        return recipe.withPhases(hasSamples ? recipe.name() : NAME, phases);
    }

    /**
     * Returns whether the first phases behave the same without the later ones. A later phase's critic, for example,
     * exists from the start of its part.
     */
    private static boolean isSelfContained(Recipe recipe, int count) {
        String trained = recipe.phases().get(count - 1).model();
        List<Recipe> parts = firstPhases(recipe, count).parts();
        int last = parts.size() - 1;
        return ValueHead.of(trained, parts.get(last))
                        .equals(ValueHead.of(trained, recipe.parts().get(last)))
                && !usesUntrainedModel(recipe, count);
    }

    /**
     * Returns whether a reward uses a pretrained model that only later phases train. Without those phases, the model
     * would be treated as ready to score.
     */
    private static boolean usesUntrainedModel(Recipe recipe, int count) {
        Set<String> asked = new HashSet<>();
        recipe.rewards()
                .values()
                .forEach(reward -> reward.asking(model -> {
                    asked.add(model);
                    return model;
                }));
        List<PhaseRecipe> phases = recipe.phases();
        phases.subList(0, count).forEach(phase -> asked.remove(phase.model()));
        return phases.subList(count, phases.size()).stream()
                .map(PhaseRecipe::model)
                .anyMatch(model -> asked.contains(model) && recipe.models().get(model) instanceof Pretrained);
    }
}
