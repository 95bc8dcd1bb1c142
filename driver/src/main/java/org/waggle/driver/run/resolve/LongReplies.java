package org.waggle.driver.run.resolve;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.Records;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.CompletionLimits;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.storage.Storage;
import org.waggle.executor.rollout.inference.SavedLimits;

/**
 * Lets the samplers of a new run write as much as its supervised phases teach, which only their data can tell.
 *
 * @param resolver resolves the recipe again, given the limits that the data of its supervised phases need, by phase
 */
public record LongReplies(Function<Map<String, CompletionLimits>, Optional<Recipe>> resolver) {
    /** Leaves every recipe as it is. */
    public static final LongReplies IGNORED = new LongReplies(limits -> Optional.empty());

    /** As {@link #recipe(Recipe, Storage, Function)}, for the snapshots of a run. */
    public Optional<Recipe> recipe(Recipe recipe, Storage storage, RunFolder folder) {
        return recipe(recipe, storage, phase -> phase.isEmpty() ? folder.data() : folder.dataOfPhase(phase));
    }

    /**
     * Returns the recipe with longer defaults of {@code max-tokens}; empty if it needs none.
     *
     * @param snapshots gives the folder of a phase's own data, and for an empty name that of the recipe's
     */
    public Optional<Recipe> recipe(Recipe recipe, Storage storage, Function<String, Path> snapshots) {
        Map<String, CompletionLimits> limits = new TreeMap<>();
        recipe.phases().stream()
                .filter(phase -> phase.sampling().isEmpty())
                .forEach(phase -> new SavedLimits(storage, snapshots.apply(phase.hasOwnTask() ? phase.name() : ""))
                        .read()
                        .ifPresent(needed -> limits.put(phase.name(), needed)));
        if (limits.isEmpty() || sampling(recipe).isEmpty()) {
            return Optional.empty();
        }
        // A series has given the run a seed and a model of its own.
        return resolver.apply(limits)
                .filter(longer -> !sampling(longer).equals(sampling(recipe)))
                .map(longer -> Records.with(Records.with(longer, "seed", recipe.seed()), "models", recipe.models()));
    }

    private static List<SamplingSettings> sampling(Recipe recipe) {
        return Stream.concat(
                        recipe.phases().stream().flatMap(phase -> phase.sampling().stream()),
                        recipe.evaluators().values().stream().map(Evaluator::sampling))
                .toList();
    }
}
