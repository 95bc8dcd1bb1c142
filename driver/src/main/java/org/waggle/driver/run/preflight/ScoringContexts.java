package org.waggle.driver.run.preflight;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.Records;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.common.recipe.EpisodeRecipe;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.snapshot.SnapshotManifest;
import org.waggle.driver.run.memory.estimate.JudgePlan;
import org.waggle.driver.run.memory.estimate.ReferencePlan;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Compares the contexts of reward models, LLM judges and teachers with the rows that a run has read, which only had to
 * fit the policy.
 *
 * @param snapshots gives a snapshot's folder by the name of the phase that has the dataset, which is empty for the
 *     recipe's
 */
public record ScoringContexts(Recipe recipe, Storage storage, Function<String, Path> snapshots) {

    /** Returns a warning for each model that the longest row, with its longest completion, would not fit. */
    public List<Warning> warnings() {
        List<PhaseRecipe> phases = recipe.phases().stream()
                .map(phase -> phase.hasOwnTask()
                        ? (PhaseRecipe) Records.with((Record) phase, "task", measured(phase.task(), phase.name()))
                        : phase)
                .toList();
        // An episode's opening has at least its row, and neither it nor the observations often reach their limit.
        EpisodeRecipe episodes = Records.with(recipe.episodes().withContext(0), "max-prompt-tokens", longest(""));
        Recipe measured = Records.with(Records.with(recipe, "phases", phases), "episodes", episodes)
                .withTask(measured(recipe.task(), ""));
        List<String> ofRewards = recipe.failedRewards() == FailedReward.STOP
                ? new JudgePlan(measured, storage).shortContexts()
                : List.of();
        return Stream.concat(
                        ofRewards.stream(),
                        new ReferencePlan(measured, storage).findError().map(DeferredRecipeError::what).stream())
                .map(WarningKind.SCORING_CONTEXT_TOO_SHORT::of)
                .toList();
    }

    /** Returns a task whose limit is its longest row. */
    private Task measured(Task task, String owner) {
        return DerivedTask.source(task) instanceof RowTask rows
                ? DerivedTask.withSource(task, (Task) Records.with((Record) rows, "max-tokens", longest(owner)))
                : task;
    }

    /** Rows that are still unread count for nothing. */
    private int longest(String owner) {
        return SnapshotManifest.read(storage, snapshots.apply(owner))
                .map(manifest -> Math.max(1, manifest.longestTokens()))
                .orElse(1);
    }
}
