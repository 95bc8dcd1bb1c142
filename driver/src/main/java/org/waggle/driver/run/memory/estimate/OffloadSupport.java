package org.waggle.driver.run.memory.estimate;

import java.util.Optional;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.common.recipe.Offload;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.executor.model.Models;
import org.waggle.executor.policy.ModelSpec;

/** Checks which models support {@code engine.offload}. */
public final class OffloadSupport {
    private OffloadSupport() {}

    /** Returns an error if a trained model does not support the recipe's {@code engine.offload}. */
    public static Optional<DeferredRecipeError> findError(Recipe recipe, Storage storage) {
        Offload offload = recipe.engine().offload();
        return recipe.parts().stream()
                .filter(any -> offload.movesActivations())
                .flatMap(part -> Models.ofNodes(part, storage).stream())
                .flatMap(model -> findError(offload, model.spec()).stream())
                .findFirst();
    }

    static Optional<DeferredRecipeError> findError(Offload offload, ModelSpec model) {
        return MemoryRules.of(model)
                .findError(offload, model)
                .map(reason -> new DeferredRecipeError("engine.offload", reason));
    }
}
