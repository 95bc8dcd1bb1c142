package org.waggle.driver.train.phase;

import java.util.ArrayList;
import java.util.List;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.Conflict;
import org.waggle.common.recipe.Recipe;
import org.waggle.executor.rollout.sampler.PlainSampler;

/** Finds the settings of an RL phase that do not work with the recipe's environment. */
record EnvironmentLimits(Reinforcement phase, Recipe recipe) {
    List<String> contradictions() {
        List<String> found = new ArrayList<>();
        if (!recipe.hasEnvironment()
                && !phase.allocator().environment(recipe.environment()).equals(recipe.environment())) {
            found.add(Conflict.missing("environment", "the allocator of phase %s needs one".formatted(phase.name())));
        }
        if (!recipe.hasEnvironment() || phase.sampling().isEmpty()) {
            return found;
        }
        if (!(phase.sampler() instanceof PlainSampler)) {
            found.add(phase.invalid("sampler", "it samples single turns (must be plain with an environment)"));
        }
        recipe.environment()
                .contradiction(recipe.episodes().maxTurns())
                .ifPresent(sentence -> found.add(sentence + Term.ABOUT.of("environment")));
        if (phase.allocator().usesGradientNorms(0)) {
            found.add(phase.invalid(
                    "allocator",
                    "it uses gradient norms, which would include observations (choose another with an environment)"));
        }
        return found;
    }
}
