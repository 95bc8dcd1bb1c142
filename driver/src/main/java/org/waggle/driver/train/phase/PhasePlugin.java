package org.waggle.driver.train.phase;

import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Plugin;
import org.waggle.executor.BuiltinPlugin;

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

    /** Returns the built-in components and those of all plugins. */
    public static ComponentRegistry components() {
        return ComponentRegistry.of(new BuiltinPlugin(), new PhasePlugin());
    }
}
