package org.waggle.driver.cli.inference;

import java.util.stream.Stream;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.yaml.RecipeKeys;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.cli.option.ModelOptions;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.run.resolve.EnvironmentSpec;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.executor.model.RunFolders;

/**
 * The recipe of {@code waggle play}. It reads only some keys of the recipe, so that the others need not be usable here.
 *
 * @param source a run folder, a YAML file or inline YAML
 */
record PlayedRecipe(String source, EnvironmentSpec environment, RecipeOptions options, RunResolutionContext context) {
    static PlayedRecipe read(String source, RecipeOptions options, RunResolutionContext context) {
        return new PlayedRecipe(
                source, EnvironmentSpec.read(context, "RECIPE", source, options.overrides()), options, context);
    }

    boolean isInline() {
        return environment.run().isEmpty() && !EnvironmentSpec.isFile(source);
    }

    /** Reads only the recipe keys that the record type {@code kind} declares. */
    <T extends Record> T part(Class<T> kind) {
        RecipeText text = text();
        RecipeReader reader = environment.run().isPresent()
                ? new RecipeReader(PhasePlugin.components())
                : new RecipeReader(PhasePlugin.components(), context);
        return reader.part(kind, text.name(), text.text(), options.overrides());
    }

    private RecipeText text() {
        if (environment.run().isPresent()) {
            return new RecipeText(source + "/recipe.yaml", new RunFolders(context.storage()).recipe(source));
        }
        return isInline() ? new RecipeText("RECIPE", source) : RecipeText.of(source, context.storage());
    }

    /** Returns the recipe's rewards. If they cannot be read, prints a hint and returns no rewards. */
    PlayedRewards rewards() {
        RecipeText text = text();
        if (Stream.concat(RecipeKeys.of(text.name(), text.text()).keySet().stream(), options.overrides().stream())
                .noneMatch(key -> key.startsWith("rewards"))) {
            return PlayedRewards.NONE;
        }
        try {
            return part(PlayedRewards.class);
        } catch (RunException e) {
            ModelOptions.printHint(
                    WarningKind.REWARDS_NOT_SHOWN.of("the recipe's rewards are not shown: " + e.getMessage()));
            return PlayedRewards.NONE;
        }
    }
}
