package org.waggle.driver.run.memory.estimate;

import java.util.List;
import java.util.Optional;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.executor.model.Models;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.rollout.inference.ReferenceModel;

/**
 * Validates the references that are models of their own, such as teachers, and reads them for the memory plan.
 *
 * @param storage Hadoop's file systems
 */
public record ReferencePlan(Recipe recipe, Storage storage) {
    /**
     * Returns the first error of a reference model that is missing, or does not fit a policy that is compared with it.
     */
    public Optional<DeferredRecipeError> findError() {
        for (Recipe part : recipe.parts()) {
            for (PhaseRecipe phase : part.phases()) {
                try {
                    ReferenceModel.of(phase.reference(), part.engine())
                            .ifPresent(model -> validate(part, phase, model));
                } catch (RunException e) {
                    return Optional.of(
                            new DeferredRecipeError("phases.%s.reference.model".formatted(phase.name()), e.marked()));
                }
            }
        }
        return Optional.empty();
    }

    private void validate(Recipe part, PhaseRecipe phase, ReferenceModel reference) {
        ModelSpec own = reference.read(storage).spec();
        Models.ofNodes(part, storage).forEach(policy -> {
            MemoryPlan plan = new MemoryPlan(
                    part, PlannedModel.of(part, policy), Device.CPU, ProcessGpus.ONE, Optional.empty(), LaneGpu.ONLY);
            reference.requireFits(
                    own,
                    policy.spec(),
                    plan.longestTrained(phase, RowTask::plannedTokens),
                    phase.divergence().isPresent());
        });
    }

    /** Returns the distinct reference models of the recipe's phases. A process keeps each until the last phase ends. */
    List<BaseModel> models() {
        return recipe.phases().stream()
                .flatMap(phase -> ReferenceModel.of(phase.reference(), recipe.engine()).stream())
                .distinct()
                .map(reference -> BaseModel.of(reference.read(storage).model()))
                .toList();
    }
}
