package org.waggle.driver.cli.training;

import com.google.common.collect.Maps;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.common.recipe.RawRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.BegunRun;
import org.waggle.common.recipe.yaml.RecipeSecrets;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.report.compare.Arm;
import org.waggle.driver.run.arms.ArmRuns;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.run.resolve.TrainingRecipes;
import org.waggle.driver.train.rollout.StepMetrics;

/**
 * The recipe of each arm and seed. Machine-dependent defaults are resolved for all arms when a comparison starts. A
 * resumed comparison reuses the stored recipes, even on another machine.
 */
final class ArmRecipes {
    private final RecipeOptions options;
    private final RunResolutionContext context;
    private final Path folder;
    private final Map<String, Kept> recipes = new TreeMap<>();

    /** Creates the recipes of a comparison, to be stored in {@code folder}. */
    ArmRecipes(RecipeOptions options, RunResolutionContext context, Path folder) {
        this.options = options;
        this.context = context;
        this.folder = folder;
    }

    private record Kept(Recipe recipe, String given) {}

    /**
     * Adds an arm's recipe for each seed. Returns an error if any of these recipes does not measure the compared
     * metric.
     */
    Optional<DeferredRecipeError> add(ComparisonInput input, Arm arm) {
        String metric = input.file().metric();
        for (long seed : input.file().seeds()) {
            Recipe recipe = read(ArmRuns.name(arm, seed), input.recipe(arm), input.overrides(arm, seed));
            if (recipe.needsTuning()) {
                return Optional.of(new DeferredRecipeError(
                        "arms." + arm.name(),
                        "Cannot compare arm %s: it has tuning (tune it with train, and set the chosen values)"
                                .formatted(arm.name())));
            }
            List<String> measured = measured(recipe);
            if (!measured.contains(metric)) {
                return Optional.of(new DeferredRecipeError(
                        "metric",
                        "Invalid metric: %s (must be one of %s, which arm %s measures)"
                                .formatted(metric, measured, arm.name())));
            }
        }
        return Optional.empty();
    }

    private static List<String> measured(Recipe recipe) {
        Stream<String> ofPairs = recipe.phases().stream()
                .filter(phase -> !phase.trains() && phase.sampling().isEmpty())
                .flatMap(phase -> recipe.of(phase).rewards().keySet().stream())
                .map(reward -> StepMetrics.PAIR_ACCURACY + reward);
        return Stream.concat(recipe.evaluatorMetrics().stream(), ofPairs)
                .distinct()
                .toList();
    }

    /** Loads an arm's stored recipe if its input is unchanged, and else resolves and validates it. */
    private Recipe read(String name, RecipeText text, List<String> overrides) {
        RawRecipe given = RecipeOptions.readRaw(text, overrides, context);
        Recipe recipe = isKept(name, given.text())
                ? options.stored(context.storage(), file(name))
                : resolve(name, text, overrides);
        recipes.put(name, new Kept(recipe, given.text()));
        return recipe;
    }

    private Recipe resolve(String name, RecipeText text, List<String> overrides) {
        TrainingRecipes reader = new TrainingRecipes(context, warning -> {});
        RunFolder run = new RunFolder(new Path(folder.getParent(), name));
        if (!context.storage().exists(run.recipe())) {
            return reader.read(text.name(), text.text(), overrides);
        }
        RecipeText stored = RecipeText.of(run, context.storage());
        BegunRun begun = new BegunRun(stored.name(), stored.text(), given(name), false, System.err::println);
        return reader.readToContinue(text.name(), text.text(), overrides, begun);
    }

    /** Stores the new or changed recipes. */
    void keep() {
        Storage storage = context.storage();
        recipes.forEach((name, kept) -> {
            if (!isKept(name, kept.given())) {
                RecipeSecrets.store(storage, file(name), options.write(kept.recipe()));
                RecipeSecrets.store(storage, rawRecipe(name), kept.given());
            }
        });
    }

    /** Returns the recipes by the names of their runs. */
    Map<String, Recipe> byName() {
        return Maps.transformValues(recipes, Kept::recipe);
    }

    private boolean isKept(String name, String text) {
        return given(name).filter(text::equals).isPresent();
    }

    private Optional<String> given(String name) {
        return Optional.of(rawRecipe(name))
                .filter(context.storage()::exists)
                .map(file -> new String(context.storage().read(file), StandardCharsets.UTF_8));
    }

    private Path file(String name) {
        return new Path(folder, name + ".yaml");
    }

    /**
     * Returns the file that stores an arm's recipe as given, without defaults. It is written after the resolved recipe.
     */
    private Path rawRecipe(String name) {
        return new Path(folder, name + ".given.yaml");
    }
}
