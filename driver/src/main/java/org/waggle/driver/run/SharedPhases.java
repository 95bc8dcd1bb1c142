package org.waggle.driver.run;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.waggle.common.recipe.ModelRecipe.Pretrained;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.RecipeWriter;
import org.waggle.executor.policy.ValueHead;

/**
 * What arms of a comparison begin with alike, to the letter and with the same seed, so that it is run once.
 *
 * @param arms recipes of all arms, with each of their seeds
 * @param writer makes them text
 */
record SharedPhases(Collection<Recipe> arms, RecipeWriter writer) {
    private static final String NAME = "warm-up";

    /** The longest beginning of a recipe that an arm has, too, which then goes on otherwise; empty for none. */
    Optional<Recipe> of(Recipe recipe) {
        int most = arms.stream().mapToInt(arm -> alike(recipe, arm)).max().orElse(0);
        return IntStream.iterate(most, count -> count > 0, count -> count - 1)
                .filter(count -> standsAlone(recipe, count))
                .mapToObj(count -> beginning(recipe, count))
                .findFirst();
    }

    /** Number of phases that both begin with; 0 if these are all of the first. */
    private int alike(Recipe recipe, Recipe arm) {
        int most = Math.min(recipe.phases().size(), arm.phases().size());
        int count = 0;
        while (count < most && text(recipe, count + 1).equals(text(arm, count + 1))) {
            count++;
        }
        return count == recipe.phases().size() ? 0 : count;
    }

    private String text(Recipe recipe, int count) {
        return writer.write(beginning(recipe, count));
    }

    /** Samples say the name of the recipe that drew them; without any, recipes with other names have it, too. */
    private static Recipe beginning(Recipe recipe, int count) {
        List<PhaseRecipe> phases = recipe.phases().subList(0, count);
        boolean hasSamples =
                phases.stream().anyMatch(phase -> phase.failedReward().isPresent());
        return recipe.with(hasSamples ? recipe.name() : NAME, phases);
    }

    /** Whether some phases do the same without those behind them: a critic is there from the start of its part. */
    private static boolean standsAlone(Recipe recipe, int count) {
        String trained = recipe.phases().get(count - 1).model();
        List<Recipe> parts = beginning(recipe, count).parts();
        int last = parts.size() - 1;
        return ValueHead.of(trained, parts.get(last))
                        .equals(ValueHead.of(trained, recipe.parts().get(last)))
                && !asksUntrained(recipe, count);
    }

    /** Whether rewards ask a published model that only later phases make a judge: it would pass for one already. */
    private static boolean asksUntrained(Recipe recipe, int count) {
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
