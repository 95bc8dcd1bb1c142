package org.waggle.common.recipe.resolve;

import java.util.Optional;
import java.util.function.Supplier;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.common.recipe.Recipe;

/** An extra check of an otherwise valid recipe, before its revisions are pinned and its engine is fitted to the GPU. */
@FunctionalInterface
public interface RecipeCheck {
    /**
     * Returns an error, which is reported with file and line.
     *
     * @param finished gives the recipe after those last steps, for its models as they are at the time of the call
     */
    Optional<DeferredRecipeError> findError(Recipe recipe, Supplier<Recipe> finished);
}
