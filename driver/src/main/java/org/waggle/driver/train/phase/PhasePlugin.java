package org.waggle.driver.train.phase;

import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Plugin;

/** Registers the built-in phase types, and the methods based on them. */
public final class PhasePlugin implements Plugin {
    @Override
    public void register(ComponentRegistry registry) {
        registry.add(PhaseRecipe.class, "sft", Supervised.class)
                .add(PhaseRecipe.class, "pairs", Pairs.class)
                .add(PhaseRecipe.class, "labelled", Labelled.class)
                .add(PhaseRecipe.class, "rl", Reinforcement.class)
                .addMethods(PhasePlugin.class);
    }
}
