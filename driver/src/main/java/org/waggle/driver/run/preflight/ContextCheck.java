package org.waggle.driver.run.preflight;

import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.common.recipe.Recipe;
import org.waggle.executor.model.policy.Modality;

/** Checks that a recipe's completions leave room for a prompt in a model's context. */
record ContextCheck(Recipe recipe, Modality model) {
    Optional<DeferredRecipeError> findError() {
        Stream<DeferredRecipeError> ofPhases = recipe.phases().stream()
                .flatMap(phase -> phase.sampling().stream()
                        .flatMap(
                                sampling -> errors("phases.%s.sampler".formatted(phase.name()), "settings", sampling)));
        Stream<DeferredRecipeError> ofEvaluators = recipe.evaluators().entrySet().stream()
                .flatMap(named -> errors(
                        "evaluators." + named.getKey(),
                        "sampling",
                        named.getValue().sampling()));
        return Stream.concat(ofPhases, ofEvaluators).findFirst();
    }

    private Stream<DeferredRecipeError> errors(String where, String key, SamplingSettings settings) {
        int positions = model.withinContext(settings.maxTokens() + 1L);
        if (settings.maxTokens() < positions) {
            return Stream.empty();
        }
        return Stream.of(new DeferredRecipeError(
                "%s.%s.max-tokens".formatted(where, key),
                "Invalid max-tokens of %s: %d (must be < %d, the model's context length: the prompt needs at least one token)"
                        .formatted(where, settings.maxTokens(), positions)));
    }
}
