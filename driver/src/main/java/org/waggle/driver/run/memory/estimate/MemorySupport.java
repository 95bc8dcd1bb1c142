package org.waggle.driver.run.memory.estimate;

import java.util.Optional;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.model.Models;
import org.waggle.executor.model.policy.ModelSpec;

/** Checks which models support {@code engine.offload} and {@code engine.gpus-per-lane}. */
public final class MemorySupport {
    private MemorySupport() {}

    /** Returns an error if a trained model does not support the recipe's settings. */
    public static Optional<DeferredRecipeError> findError(Recipe recipe, Storage storage) {
        EngineRecipe engine = recipe.engine();
        return recipe.parts().stream()
                .filter(any -> engine.offload().movesActivations() || engine.gpusPerLane() > 1)
                .flatMap(part -> Models.ofNodes(part, storage).stream())
                .flatMap(model -> findError(engine, model.spec()).stream())
                .findFirst();
    }

    static Optional<DeferredRecipeError> findError(EngineRecipe engine, ModelSpec model) {
        if (engine.gpusPerLane() > 1 && !(model.shape() instanceof TextShape)) {
            return Optional.of(new DeferredRecipeError(
                    "engine.gpus-per-lane",
                    "Invalid engine.gpus-per-lane: %d (must be 1: only a text model can be divided among GPUs)"
                            .formatted(engine.gpusPerLane())));
        }
        return MemoryRules.of(model)
                .findError(engine.offload(), model)
                .map(reason -> new DeferredRecipeError("engine.offload", reason));
    }
}
