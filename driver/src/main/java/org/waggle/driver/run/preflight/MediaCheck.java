package org.waggle.driver.run.preflight;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.data.Attachment;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Sampler;
import org.waggle.common.storage.Storage;
import org.waggle.driver.train.phase.Reinforcement;
import org.waggle.driver.train.phase.RunRules;
import org.waggle.executor.model.Models;

/**
 * Validates that the parts of a recipe work with what its model generates: text, or an attachment such as an image.
 *
 * @param recipe one part of a run
 * @param mediaType of that part's model
 * @param rules of the same model
 */
public record MediaCheck(Recipe recipe, String mediaType, RunRules rules) {
    /** Returns an error for the first recipe setting that the recipe's models do not support. */
    public static Optional<DeferredRecipeError> findError(Recipe recipe, Storage storage) {
        return recipe.parts().stream()
                .flatMap(part -> Models.ofNodes(part, storage).stream()
                        .flatMap(model ->
                                new MediaCheck(part, model.spec().mediaType(), RunRules.of(model.spec())).findErrors()))
                .findFirst();
    }

    private Stream<DeferredRecipeError> findErrors() {
        Map<String, Boolean> fits = new LinkedHashMap<>();
        recipe.rewards().forEach((name, reward) -> fits.put("rewards." + name, reward.supports(mediaType)));
        recipe.evaluators().forEach((name, evaluator) -> fits.put("evaluators." + name, evaluator.supports(mediaType)));
        fits.put("task", recipe.task().supports(mediaType));
        rules.unsupported(recipe).forEach(key -> fits.put(key, false));
        recipe.phases().forEach(phase -> add(phase, "phases." + phase.name(), fits));
        return Stream.concat(
                fits.entrySet().stream()
                        .filter(entry -> !entry.getValue())
                        .map(entry -> new DeferredRecipeError(entry.getKey(), unsupported(entry.getKey(), mediaType))),
                findSamplerErrors());
    }

    private Stream<DeferredRecipeError> findSamplerErrors() {
        Map<String, Object> owners = new LinkedHashMap<>();
        recipe.phases().forEach(phase -> owners.put("phases.%s.sampler".formatted(phase.name()), phase));
        recipe.evaluators()
                .forEach((name, evaluator) -> owners.put("evaluators.%s.sampler".formatted(name), evaluator));
        return owners.entrySet().stream()
                .flatMap(owner -> Components.find(owner.getValue(), Sampler.class).stream()
                        .map(sampler -> sampler.objection(mediaType))
                        .filter(text -> !text.isEmpty())
                        .map(text -> new DeferredRecipeError(
                                owner.getKey(), "Invalid %s: %s".formatted(owner.getKey(), text))));
    }

    /** Returns the message for a key or an option whose value does not work with a model's outputs. */
    public static String unsupported(String key, String mediaType) {
        return "Invalid %s: it does not work with a model that generates %s (docs/guides/diffusion.md lists what does for images)"
                .formatted(key, mediaType.equals(Attachment.TEXT) ? "text" : mediaType);
    }

    private void add(PhaseRecipe phase, String key, Map<String, Boolean> fits) {
        // A phase of the wrong type is reported before its parts.
        fits.put(key, true);
        fits.put(key + ".task", phase.task().supports(mediaType));
        fits.put(key + ".objective", phase.objective().supports(mediaType));
        phase.rewards().forEach((name, reward) -> fits.put(key + ".rewards." + name, reward.supports(mediaType)));
        if (phase instanceof Reinforcement rl) {
            fits.put(key + ".sampler", rl.sampler().supports(mediaType));
            fits.put(key + ".advantage", rl.advantage().supports(mediaType));
        }
        rules.unsupported(phase, key).forEach(part -> fits.put(part, false));
    }
}
