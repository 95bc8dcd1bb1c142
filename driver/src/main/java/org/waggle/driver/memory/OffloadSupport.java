package org.waggle.driver.memory;

import java.util.Optional;
import org.waggle.common.recipe.AdapterRecipe;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.common.recipe.Offload;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.executor.model.Models;
import org.waggle.executor.policy.ModelSpec;

/** Which models {@code engine.offload} applies to. */
public final class OffloadSupport {
    private OffloadSupport() {}

    /** Returns why a model that the recipe trains cannot be offloaded as it asks. */
    public static Optional<DeferredRecipeError> objection(Recipe recipe, Storage storage) {
        Offload offload = recipe.engine().offload();
        return recipe.parts().stream()
                .filter(any -> offload.movesActivations())
                .flatMap(part -> Models.ofNodes(part, storage).stream())
                .flatMap(model -> objection(offload, model.spec()).stream())
                .findFirst();
    }

    static Optional<DeferredRecipeError> objection(Offload offload, ModelSpec model) {
        if (offload.movesActivations() && model.media().isPresent()) {
            return Optional.of(new DeferredRecipeError(
                    "engine.offload",
                    "%s is a diffusion model, which cannot be offloaded (must be auto or none)"
                            .formatted(model.name())));
        }
        return offload == Offload.BASE && !(model.adapter() instanceof AdapterRecipe.Lora)
                ? Optional.of(new DeferredRecipeError(
                        "engine.offload",
                        "base needs a frozen base model, but all weights of %s are trained (train a LoRA adapter, or offload only activations)"
                                .formatted(model.name())))
                : Optional.empty();
    }
}
