package org.waggle.common.recipe;

import java.util.ArrayList;
import java.util.List;
import org.waggle.common.spi.Resource;
import org.waggle.common.spi.Resources;
import org.waggle.common.spi.Reward;

/**
 * Decides where generation other than training rollouts runs, such as for evaluators and previews. An offloaded base
 * model would be uploaded to the GPU again for every token, so with {@code engine.offload: base} nothing decodes on the
 * executors. Nor does a model that is divided among GPUs if it has servers, since it may not fit one GPU.
 */
public record AuxiliaryGeneration(Recipe recipe) {
    /** Returns whether evaluators and previews sample from the vLLM servers. */
    public boolean evaluatesOnServers() {
        return recipe.rollouts() instanceof RolloutsRecipe.Vllm
                && (offloadsBase() || recipe.engine().gpusPerLane() > 1 || !samples(recipe.phases()));
    }

    /** Returns whether evaluators and previews decode on the executors. */
    public boolean evaluatesOnExecutors() {
        return !offloadsBase() && !evaluatesOnServers();
    }

    /**
     * Returns whether a phase or its evaluators generate with the backend that the recipe's {@code rollouts} key
     * selects.
     */
    boolean usesRollouts(PhaseRecipe phase) {
        return phase.sampling().isPresent()
                || (!evaluatesOnExecutors()
                        && !recipe.evaluators().isEmpty()
                        && phase.objective().trainsWriter());
    }

    /**
     * Returns an error message for each setting that needs decoding on the executors although the base model is
     * offloaded.
     */
    List<String> contradictions() {
        List<String> found = new ArrayList<>();
        if (!offloadsBase()) {
            return found;
        }
        if (!evaluatesOnServers() && recipe.phases().stream().anyMatch(this::usesRollouts)) {
            found.add(Conflict.invalid(
                    "rollouts",
                    "local (a base in host memory, engine.offload: base, cannot generate: set rollouts: {type: vllm, urls: [URL]}%s)",
                    samples(recipe.phases()) ? "" : ", or evaluators: {}"));
        }
        Resources.of(recipe, Resource.Kind.MODEL).stream()
                .filter(model -> model.owner() instanceof Reward reward && reward.generatesLocally())
                .forEach(model -> found.add(Conflict.invalid(
                        model.key(),
                        "%s (executors do not generate with engine.offload: base: serve the judge, and set its server key)",
                        model.value())));
        return found;
    }

    private boolean offloadsBase() {
        return recipe.engine().offload() == Offload.BASE;
    }

    private static boolean samples(List<PhaseRecipe> phases) {
        return phases.stream().anyMatch(phase -> phase.sampling().isPresent());
    }
}
