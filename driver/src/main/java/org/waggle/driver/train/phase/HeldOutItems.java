package org.waggle.driver.train.phase;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.Task;
import org.waggle.driver.dataset.snapshot.SnapshotTask;
import org.waggle.driver.train.stage.heldout.ValidationStage;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.learn.gradient.ItemMaker;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.HeldOutView;
import org.waggle.executor.prompt.task.Labels;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Converts held-out problems to the items on which a phase's validation loss is computed. Skips rows that the phase
 * could not train on. Such rows exist because held-out rows need only a prompt, which is enough for evaluators.
 *
 * @param task a task whose dataset has been read
 */
record HeldOutItems(TextPhase phase, Guarded<Task> task) implements ValidationStage.Items {
    /** A fixed seed, so that all runs and steps are validated on the same completions and diffusion noise. */
    private static final Seed SEED = new Seed(0).at("validation");

    @Override
    public ValidationStage.Batch between(ModelSpec model, long from, long to) {
        ItemMaker maker = phase.items(task.with(new HeldOutView(task.component())), SEED, model);
        Prompts prompts = TokenizerCache.prompts(model);
        List<Optional<TrainingItem>> items = task.callEach(
                LongStream.range(from, to).boxed().toList(),
                index -> "held-out problem " + index,
                (any, index) ->
                        ifUsable(index, () -> maker.item(prompts, new GroupId(1, 0, (int) (index - from)), index)));
        List<TrainingItem> usable = items.stream().flatMap(Optional::stream).toList();
        return new ValidationStage.Batch(maker.joined(usable), usable.size());
    }

    private Optional<TrainingItem> ifUsable(long index, Supplier<TrainingItem> item) {
        if (!(DerivedTask.source(task.component()) instanceof SnapshotTask rows)) {
            return Optional.of(item.get());
        }
        // Outside the try block: a file that cannot be read is an error. An unpaired task has each row twice.
        Problem row = rows.problem(SEED, Split.HELD_OUT, index % rows.size(Split.HELD_OUT));
        try {
            return task.callWithoutTimeout(
                            "held-out problem " + index,
                            any -> hasTarget(phase, task.component(), rows.settings(), row))
                    ? Optional.of(item.get())
                    : Optional.empty();
        } catch (RunException e) {
            if (e.kind() != FailureKind.INPUT) {
                throw e;
            }
            return Optional.empty();
        }
    }

    static boolean hasTarget(PhaseRecipe phase, Task task, RowTask settings, Problem row) {
        Set<TrainingSignal> signals = task instanceof DerivedTask derived && !derived.keepsColumns()
                ? Set.of(derived.signal())
                : phase.signals();
        if (signals.contains(TrainingSignal.PREFERENCES)) {
            return row.extra().keySet().containsAll(List.of(RowTask.CHOSEN, RowTask.REJECTED));
        }
        String label = settings.hasLabels() ? row.extra().get(RowTask.LABEL) : null;
        if (label == null
                ? signals.contains(TrainingSignal.FEEDBACK)
                : signals.contains(TrainingSignal.DEMONSTRATIONS) && Labels.isNegative(label)) {
            return false;
        }
        return row.extra().containsKey(RowTask.COMPLETION)
                || (!settings.columns().containsKey(RowTask.COMPLETION)
                        && !row.answer().isBlank());
    }
}
