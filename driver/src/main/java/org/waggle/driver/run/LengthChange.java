package org.waggle.driver.run;

import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.input.RowCounts;
import org.waggle.driver.train.plan.Lengths;

/** Checks a change to the length of a stored run's last phase. */
record LengthChange(Storage storage, RunFolder folder) {

    /**
     * Returns whether a resumed recipe has another length.
     *
     * @throws RunException if the finished steps do not fit that length
     */
    boolean isChanged(Recipe stored, Recipe resumed) {
        List<PhaseRecipe> changed = IntStream.range(0, stored.phases().size())
                .filter(i -> differ(stored.phases().get(i), resumed.phases().get(i)))
                .mapToObj(stored.phases()::get)
                .toList();
        if (!changed.isEmpty()) {
            validate(changed.get(0), resumed);
        }
        return !changed.isEmpty();
    }

    /** Keeps the result of a run that has finished at its stored length, since anything may have been built on it. */
    void keepResult(Recipe stored) {
        CheckpointStore store = new CheckpointStore(storage, folder.checkpoints());
        Recipe resolved = Lengths.of(store).resolve(stored);
        store.latest()
                .filter(last -> resolved.hasAllSteps() && last.step() == resolved.totalSteps())
                .ifPresent(last -> store.keep(last.resultStep()));
    }

    /** Throws a {@link RunException} if a run has finished more steps than its recipe has. */
    static void requireSteps(Recipe recipe, RunFolder folder, int finished) {
        if (finished > recipe.totalSteps()) {
            throw RunException.input(
                    "Cannot resume %s: its checkpoint is after step %d, its recipe has %d steps (restore the"
                            + " run's original recipe.yaml)",
                    Storage.shown(folder.root()), finished, recipe.totalSteps());
        }
    }

    private static boolean differ(PhaseRecipe before, PhaseRecipe after) {
        return before.steps() != after.steps() || before.passes() != after.passes();
    }

    private void validate(PhaseRecipe before, Recipe resumed) {
        PhaseRecipe last = resumed.lastPhase();
        CheckpointStore store = new CheckpointStore(storage, folder.checkpoints());
        Lengths lengths = Lengths.of(store);
        if (!before.name().equals(last.name())) {
            throw refusal("only its last phase may change (set phases.%s.steps or .passes)".formatted(last.name()));
        }
        if (Lengths.followsPasses(before) != Lengths.followsPasses(last)
                || !before.lastBatch().in(before).equals(last.lastBatch().in(last))) {
            throw refusal("its batches would change (set only steps)");
        }
        if (lengths.stopped().containsKey(last.name())) {
            throw refusal("it stopped early (start a new run from its model)");
        }
        if (lengths.rows().containsKey(last.name())) {
            RowCounts.validated(resumed, last, lengths);
        }
        Recipe resolved = lengths.resolve(resumed);
        int finished = TrainingRun.newest(store);
        if (resolved.hasAllSteps() && resolved.totalSteps() < finished) {
            throw refusal("it would have %,d steps (must be at least the %,d that are finished)"
                    .formatted(resolved.totalSteps(), finished));
        }
    }

    private RunException refusal(String reason) {
        return RunException.input("Cannot change the length of %s: %s", Storage.shown(folder.root()), reason);
    }
}
