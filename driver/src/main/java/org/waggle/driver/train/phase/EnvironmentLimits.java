package org.waggle.driver.train.phase;

import java.util.ArrayList;
import java.util.List;
import org.waggle.common.recipe.Recipe;
import org.waggle.executor.sampler.PlainSampler;

/** Finds the settings of an RL phase that do not work with the recipe's environment. */
record EnvironmentLimits(Reinforcement phase, Recipe recipe) {
    List<String> contradictions() {
        List<String> found = new ArrayList<>();
        if (!recipe.hasEnvironment()
                && !phase.allocator().environment(recipe.environment()).equals(recipe.environment())) {
            found.add("Missing value: environment (the allocator of phase %s needs one)".formatted(phase.name()));
        }
        if (!recipe.hasEnvironment() || phase.sampling().isEmpty()) {
            return found;
        }
        if (!(phase.sampler() instanceof PlainSampler)) {
            found.add("Invalid phases.%s.sampler: it samples single turns (must be plain with an environment)"
                    .formatted(phase.name()));
        }
        recipe.environment().contradiction(recipe.episodes().maxTurns()).ifPresent(found::add);
        if (phase.allocator().usesGradientNorms(0)) {
            found.add(
                    "Invalid phases.%s.allocator: it uses gradient norms, which would include observations (choose another with an environment)"
                            .formatted(phase.name()));
        }
        return found;
    }
}
