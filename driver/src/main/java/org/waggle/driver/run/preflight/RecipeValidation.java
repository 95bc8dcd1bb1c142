package org.waggle.driver.run.preflight;

import java.util.List;
import java.util.Optional;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.input.StoredCode;
import org.waggle.driver.run.memory.estimate.ImagePlan;
import org.waggle.driver.run.memory.estimate.ReferencePlan;
import org.waggle.driver.run.session.RunPart;
import org.waggle.driver.train.phase.FirstProblems;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.Models;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.RowTask;

/** Checks a resolved recipe against its models, before a run is created. */
public final class RecipeValidation {
    private RecipeValidation() {}

    /**
     * Opens a recipe's models, including reward models and LLM judges, and checks its first problems against them.
     * Writes nothing. Problems from datasets are checked later, when they are read.
     *
     * @return the first incompatibility found, if any
     * @throws RunException if a model can't be opened
     */
    public static Optional<DeferredRecipeError> findError(Recipe recipe, Storage storage) {
        StoredCode.originals(recipe);
        Optional<DeferredRecipeError> early = recipe.parts().stream()
                .flatMap(part ->
                        Models.ofNodes(part, storage).stream().flatMap(model -> findError(part, model.spec()).stream()))
                .findFirst()
                .or(() -> MediaCheck.findError(recipe, storage))
                .or(() -> new ReferencePlan(recipe, storage).findError())
                .or(() -> new ImagePlan(recipe, storage).findError())
                .or(() -> RunPart.findError(recipe, storage))
                .or(() -> EnvironmentCheck.findError(recipe, storage));
        List<Model> models = Models.ofNodes(recipe, storage);
        if (early.isPresent() || DerivedTask.source(recipe.task()) instanceof RowTask) {
            return early;
        }
        return models.stream()
                .map(Model::spec)
                .filter(spec -> !(DerivedTask.source(recipe.node(spec.name()).task()) instanceof RowTask))
                .flatMap(spec -> new FirstProblems(recipe, recipe.node(spec.name()), spec).findError().stream())
                .findFirst();
    }

    private static Optional<DeferredRecipeError> findError(Recipe part, ModelSpec model) {
        return new ContextCheck(part, model.modality())
                .findError()
                .or(new ShardCheck(part.engine().shards(), model)::findError);
    }
}
