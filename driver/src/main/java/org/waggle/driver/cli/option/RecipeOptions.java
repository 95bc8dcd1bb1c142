package org.waggle.driver.cli.option;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.waggle.common.recipe.RawRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.train.phase.PhasePlugin;
import picocli.CommandLine.Option;

/** Options of every command that reads a recipe. */
public final class RecipeOptions {

    @Option(
            names = "--set",
            paramLabel = "PATH=VALUE",
            description = {"Overrides a recipe value; may be repeated:", "phases.grpo.steps=10"})
    private List<String> overrides = new ArrayList<>();

    @Option(names = "--seed", paramLabel = "N", description = "Overrides the recipe's random seed.")
    private @Nullable Long seed;

    /** Returns {@code --seed}, if it is set. */
    public OptionalLong seed() {
        return seed == null ? OptionalLong.empty() : OptionalLong.of(seed);
    }

    /** Returns {@code --set} and {@code --seed} as {@code PATH=VALUE}. */
    public List<String> overrides() {
        List<String> all = new ArrayList<>(overrides);
        if (seed != null) {
            all.add("seed=" + seed);
        }
        return all;
    }

    /** Parses a recipe with its overrides, without inspecting its models or data. */
    public static RawRecipe readRaw(RecipeText recipe, List<String> overrides, RunResolutionContext context) {
        return new RecipeReader(PhasePlugin.components(), context).readRaw(recipe.name(), recipe.text(), overrides);
    }

    /** Resolves a user's recipe without the checks for training. */
    public static Recipe read(RecipeText recipe, List<String> overrides, RunResolutionContext context) {
        return new RecipeReader(PhasePlugin.components(), context).read(recipe.name(), recipe.text(), overrides);
    }

    /** Reads a resolved recipe that a run or a comparison has stored. */
    public Recipe stored(Storage storage, org.apache.hadoop.fs.Path file) {
        return complete(file.toString(), new String(storage.read(file), StandardCharsets.UTF_8), List.of());
    }

    /** Formats a recipe as it is stored in a run folder. */
    public String write(Recipe recipe) {
        return writer().write(recipe);
    }

    /** Returns a recipe writer that can serialize all built-in and plugin components. */
    public RecipeWriter writer() {
        return new RecipeWriter(PhasePlugin.components());
    }

    /** Returns a reader of recipe fragments, for commands that run locally. */
    public static RecipeReader parts() {
        return new RecipeReader(PhasePlugin.components(), new SparkOptions().resolutionContext());
    }

    /** Parses a run's stored recipe, which is already resolved. */
    public static Recipe complete(String source, String text, List<String> overrides) {
        return new RecipeReader(PhasePlugin.components()).read(source, text, overrides);
    }
}
