package org.waggle.driver.run.memory;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.Records;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.snapshot.SnapshotManifest;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.RowTask;

/**
 * The longest rows of a recipe's datasets that have no limit of their own, for which its memory is planned.
 *
 * @param tokens by the name of the phase that has the dataset, which is empty for the recipe's; unread ones are absent
 */
public record RowLengths(Recipe recipe, Map<String, Integer> tokens) {
    /** Reads them from a run's snapshots. */
    public static RowLengths of(Recipe recipe, Storage storage, RunFolder folder) {
        return of(recipe, storage, phase -> phase.isEmpty() ? folder.data() : folder.dataOfPhase(phase));
    }

    /** Reads them from snapshots, whose folders a function gives by the keys of {@link #tokens}. */
    public static RowLengths of(Recipe recipe, Storage storage, Function<String, Path> snapshots) {
        Map<String, Task> tasks = new TreeMap<>(Map.of("", recipe.task()));
        recipe.phases().forEach(phase -> tasks.put(phase.name(), phase.task()));
        Map<String, Integer> tokens = new TreeMap<>();
        tasks.forEach((owner, task) -> {
            if (DerivedTask.source(task) instanceof RowTask rows && rows.maxTokens() == 0) {
                SnapshotManifest.read(storage, snapshots.apply(owner))
                        .map(SnapshotManifest::longestTokens)
                        .filter(longest -> longest > 0)
                        .ifPresent(longest -> tokens.put(owner, longest));
            }
        });
        return new RowLengths(recipe, tokens);
    }

    /** Returns the tokens of the longest row; 0 if none is known. */
    public int longest() {
        return tokens.values().stream().reduce(0, Math::max);
    }

    /** Returns the recipe with these lengths as its limits. It is only for planning, and must not read data. */
    public Recipe planned() {
        return planned(longest());
    }

    /** As {@link #planned()}, as if no row had more than so many tokens. */
    Recipe planned(int most) {
        List<PhaseRecipe> phases = recipe.phases().stream()
                .map(phase -> tokens.containsKey(phase.name())
                        ? (PhaseRecipe) Records.with((Record) phase, "task", limited(phase.task(), phase.name(), most))
                        : phase)
                .toList();
        Recipe own = Records.with(recipe, "phases", phases);
        return tokens.containsKey("") ? own.withTask(limited(recipe.task(), "", most)) : own;
    }

    private Task limited(Task task, String owner, int most) {
        int limit = Math.max(RowTask.PLANNED_TOKENS, Math.min(most, tokens.getOrDefault(owner, 0)));
        return DerivedTask.withSource(
                task, (Task) Records.with((Record) DerivedTask.source(task), "max-tokens", limit));
    }
}
