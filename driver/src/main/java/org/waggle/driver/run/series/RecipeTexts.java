package org.waggle.driver.run.series;

import java.util.Optional;
import java.util.function.Function;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.ScheduledRecipe;
import org.waggle.driver.run.resolve.LongReplies;

/**
 * The texts that each run of a series stores.
 *
 * @param given the user's recipe, before defaults were applied
 * @param writer serializes a resolved recipe
 * @param replies resolves the given recipe again for the first run, if its data have long replies
 */
public record RecipeTexts(String given, Function<Recipe, String> writer, LongReplies replies) {
    /**
     * Returns a recipe's settings for recurring training.
     *
     * @throws RunException if the recipe is not scheduled as a series
     */
    public static ScheduledRecipe.Series settings(Recipe recipe) {
        if (recipe.needsTuning()) {
            throw RunException.input(
                    "Invalid tuning: a series promotes by the held-out score, which must not also choose its settings"
                            + " (tune once with train, and set the chosen values)");
        }
        if (recipe.scheduled() instanceof ScheduledRecipe.Series settings) {
            return settings;
        }
        throw RunException.input(
                "Invalid scheduled: none (must be of type series for recurring training; train runs a recipe once)");
    }

    /** Returns the metric whose scores a series reports: its own, else the first evaluator's first, else the loss. */
    static String metric(Recipe recipe) {
        return Optional.of(settings(recipe).metric())
                .filter(stated -> !stated.isEmpty())
                .or(() -> recipe.evaluators().entrySet().stream()
                        .findFirst()
                        .map(first -> first.getKey() + "/"
                                + first.getValue().metrics().first()))
                .orElse(Scores.LOSS);
    }
}
