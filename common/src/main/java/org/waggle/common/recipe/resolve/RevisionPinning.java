package org.waggle.common.recipe.resolve;

import java.util.function.UnaryOperator;
import org.waggle.common.data.Records;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.ReferenceRecipe;
import org.waggle.common.spi.Reward;

/**
 * Pins the hub ids in a recipe's components to commits, so that a resumed run reads the same weights.
 *
 * @param recipe the recipe, whose models a reward may refer to by name
 * @param context resolves the ids
 */
record RevisionPinning(Recipe recipe, ResolutionContext context) implements UnaryOperator<Object> {
    @Override
    public Object apply(Object component) {
        if (component instanceof ModelRecipe.Pretrained model) {
            return Records.with(model, "path", context.pinned(model.path()));
        }
        if (component instanceof ReferenceRecipe.Model reference) {
            return new ReferenceRecipe.Model(context.pinned(reference.model()), reference.quantization());
        }
        return component instanceof Reward reward
                ? reward.asking(name -> recipe.models().containsKey(name) ? name : context.pinned(name))
                : component;
    }
}
