package org.waggle.driver.run;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.Records;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.input.RowCounts;
import org.waggle.driver.train.plan.Lengths;

/** Changes the length of a stored run's last phase. The caller must hold the run's lease. */
public record LengthChange(Storage storage, RunFolder folder, ComponentRegistry components) {
    /**
     * Stores the phases of a resumed recipe if they differ, so that later resumes keep the new length.
     *
     * @throws RunException if the finished steps do not fit that length
     */
    public void store(Recipe resumed) {
        String yaml = folder.readRecipe(storage);
        Recipe stored = new RecipeReader(components).read(folder.recipe().toString(), yaml, List.of());
        List<PhaseRecipe> changed = IntStream.range(0, stored.phases().size())
                .filter(i -> differ(stored.phases().get(i), resumed.phases().get(i)))
                .mapToObj(stored.phases()::get)
                .toList();
        if (!changed.isEmpty()) {
            validate(changed.get(0), resumed);
            String text = new RecipeWriter(components).write(Records.with(stored, "phases", resumed.phases()));
            storage.replace(folder.recipe(), text.getBytes(StandardCharsets.UTF_8));
        }
    }

    private static boolean differ(PhaseRecipe before, PhaseRecipe after) {
        return before.steps() != after.steps() || before.passes() != after.passes();
    }

    private void validate(PhaseRecipe before, Recipe resumed) {
        PhaseRecipe last = resumed.phases().get(resumed.phases().size() - 1);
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
