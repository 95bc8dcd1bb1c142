package org.waggle.driver.phase;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.data.Attachment;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.common.recipe.ExchangeRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.RolloutsRecipe;
import org.waggle.common.spi.Sampler;
import org.waggle.common.storage.Storage;
import org.waggle.executor.model.Models;
import org.waggle.executor.reward.external.PythonFunction;

/**
 * Validates that the parts of a recipe work with what its model generates: text, or an attachment such as an image.
 *
 * @param recipe one part of a run
 * @param mediaType of that part's model
 */
public record MediaCheck(Recipe recipe, String mediaType) {
    /** Returns the first thing in a recipe that does not fit its models. */
    public static Optional<DeferredRecipeError> objection(Recipe recipe, Storage storage) {
        return recipe.parts().stream()
                .flatMap(part -> Models.ofNodes(part, storage).stream()
                        .flatMap(model -> new MediaCheck(part, model.spec().mediaType()).objections()))
                .findFirst();
    }

    /**
     * Validates the signatures of Python rewards. It starts Python, so {@link #objection} leaves it out.
     *
     * @throws RunException if one takes only text, and the model generates none
     */
    public void validatePythonRewards() {
        if (!isText()) {
            Components.find(recipe, PythonFunction.class).forEach(PythonFunction::requireOutputs);
        }
    }

    private Stream<DeferredRecipeError> objections() {
        Map<String, Boolean> fits = new LinkedHashMap<>();
        recipe.rewards().forEach((name, reward) -> fits.put("rewards." + name, reward.supports(mediaType)));
        recipe.evaluators().forEach((name, evaluator) -> fits.put("evaluators." + name, evaluator.supports(mediaType)));
        fits.put("task", recipe.task().supports(mediaType));
        fits.put("environment", isText() || !recipe.hasEnvironment());
        fits.put("exchange", isText() || recipe.exchange() instanceof ExchangeRecipe.None);
        fits.put("rollouts", isText() || recipe.rollouts() instanceof RolloutsRecipe.Local);
        recipe.phases().forEach(phase -> add(phase, "phases." + phase.name(), fits));
        return Stream.concat(
                fits.entrySet().stream()
                        .filter(entry -> !entry.getValue())
                        .map(entry -> new DeferredRecipeError(entry.getKey(), unsupported(entry.getKey(), mediaType))),
                samplerObjections());
    }

    private Stream<DeferredRecipeError> samplerObjections() {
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
        fits.put(
                key, isText() || phase instanceof Supervised || phase.sampling().isPresent());
        fits.put(key + ".task", phase.task().supports(mediaType));
        fits.put(
                key + ".objective",
                phase.objective().supports(mediaType)
                        && (isText() || !phase.objective().trainsValueHead()));
        phase.rewards().forEach((name, reward) -> fits.put(key + ".rewards." + name, reward.supports(mediaType)));
        if (phase instanceof Reinforcement rl) {
            fits.put(key + ".sampler", rl.sampler().supports(mediaType));
            fits.put(key + ".advantage", rl.advantage().supports(mediaType));
            fits.put(key + ".allocator", isText() || !rl.allocator().usesGradientNorms(0));
        }
    }

    private boolean isText() {
        return mediaType.equals(Attachment.TEXT);
    }
}
