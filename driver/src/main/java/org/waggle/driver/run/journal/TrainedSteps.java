package org.waggle.driver.run.journal;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Split;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.snapshot.SnapshotManifest;
import org.waggle.driver.dataset.snapshot.SnapshotTask;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.phase.Labelled;
import org.waggle.executor.engine.config.ClassifierConfig;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.RowTask;

/** Records in a reward model whether its latest phase taught it to score steps. Only the phase's labels tell. */
final class TrainedSteps {
    /** The number of examples in which to look for a list of labels. */
    private static final int SAMPLE = 1_000;

    private final RunContext context;
    private final RunFolder folder;
    private final Storage storage;
    private final Map<String, String> separators = new HashMap<>();

    TrainedSteps(RunContext context, RunFolder folder, Storage storage) {
        this.context = context;
        this.folder = folder;
        this.storage = storage;
    }

    /** Returns a model as the checkpoints of a phase that has begun store it. */
    ModelSpec recorded(ModelSpec spec, PhaseRecipe phase) {
        if (!spec.isClassifier()) {
            return spec;
        }
        String separator = separators.computeIfAbsent(phase.name(), name -> separator(phase));
        ClassifierConfig config = ClassifierConfig.of(spec.files());
        return separator.equals(config.separator())
                ? spec
                : spec.with(spec.adapter(), config.withSeparator(separator).into(spec.files()));
    }

    private String separator(PhaseRecipe phase) {
        if (!(phase instanceof Labelled labelled) || !phase.signals().contains(TrainingSignal.LABELS)) {
            return "";
        }
        Task task = task(phase);
        boolean isStepwise = task.hasLabels()
                && problems(task)
                        .limit(SAMPLE)
                        .anyMatch(problem ->
                                task.labelledReply(problem, context.seed()).labels().length > 1);
        return isStepwise ? labelled.separator() : "";
    }

    private Task task(PhaseRecipe phase) {
        Task task = phase.hasOwnTask() ? phase.task() : context.recipe().task();
        if (!(DerivedTask.source(task) instanceof RowTask rows)) {
            return task;
        }
        Path data = folder.dataOfPhase(phase.name());
        SerializableStorage hadoop = new SerializableStorage(storage.configuration());
        return new SnapshotTask(
                rows,
                hadoop,
                data.toString(),
                SnapshotManifest.read(storage, data).orElseThrow());
    }

    /** Reads a snapshot in its stored order, since its training order would open every file. */
    private Stream<Problem> problems(Task task) {
        return task instanceof SnapshotTask rows
                ? rows.problems()
                : LongStream.range(0, task.size(Split.TRAIN))
                        .mapToObj(index -> task.problem(context.seed(), Split.TRAIN, index));
    }
}
