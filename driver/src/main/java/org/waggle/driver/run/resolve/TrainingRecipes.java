package org.waggle.driver.run.resolve;

import java.util.List;
import java.util.function.Consumer;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.warning.SetupWarning;
import org.waggle.common.warning.Warning;
import org.waggle.driver.run.preflight.RecipeValidation;
import org.waggle.driver.train.phase.PhasePlugin;

/**
 * Resolves and validates the recipe of a new run, for commands and DataFrames alike.
 *
 * @param logged receives the warnings that resolving has printed, for the run to store
 */
public record TrainingRecipes(RunResolutionContext context, Consumer<Warning> logged, ComponentRegistry components) {
    /** Uses the components of all plugins. */
    public TrainingRecipes(RunResolutionContext context, Consumer<Warning> logged) {
        this(context, logged, PhasePlugin.components());
    }

    /** Checks the models and the first problems too. A {@code RunException} locates an error by {@code source}. */
    public Recipe read(String source, String yaml, List<String> overrides) {
        Recipe recipe = resolve(source, yaml, overrides);
        context.results()
                .forEach((name, model) ->
                        UnfinishedRun.warning(context.storage(), name, model).ifPresent(context::warn));
        context.warnings().forEach(logged);
        return recipe;
    }

    /** As {@link #read}, for a run or series that goes on from its own weights instead of the recipe's. */
    public Recipe readToContinue(String source, String yaml, List<String> overrides) {
        Recipe recipe = resolve(source, yaml, overrides);
        context.warnings().forEach(logged);
        return recipe;
    }

    private Recipe resolve(String source, String yaml, List<String> overrides) {
        components.replaced().forEach(replaced -> context.warn(SetupWarning.REPLACED_COMPONENT.of(replaced)));
        Recipe recipe = new RecipeReader(components, context)
                .read(source, yaml, overrides, read -> RecipeValidation.findError(read, context.storage()));
        ReplayQueries.requireRecorded(recipe, context);
        return recipe;
    }
}
