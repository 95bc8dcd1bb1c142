package org.waggle.driver.train.phase;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.Split;
import org.waggle.common.recipe.NamedSets;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.recipe.ValidationRecipe;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.Task;
import org.waggle.common.warning.Log;
import org.waggle.driver.dataset.Datasets;
import org.waggle.driver.dataset.snapshot.SnapshotTask;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.stage.heldout.DivergenceStage;
import org.waggle.driver.train.stage.heldout.Measurement;
import org.waggle.driver.train.stage.heldout.SetMeasurements;
import org.waggle.driver.train.stage.heldout.ValidationStage;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.HeldOutSets;
import org.waggle.executor.prompt.task.RowTask;

/**
 * The validation loss of one phase: its objective on the held-out split of the task that it trains on.
 *
 * @param task that task, opened; the same for all nodes
 */
public record Validation(RunContext context, PhaseRecipe phase, Task task) {
    /**
     * The name prefix of the validation metrics that are computed at a phase's end on {@code validation.final-examples}
     * rows.
     */
    private static final String FINAL = "final/";

    /**
     * Returns a phase's validation; empty if it has none.
     *
     * @param whole the run's recipe, of which the context may have only a part
     * @param ownData the folder with the snapshot of the phase's own task, if it has one; written if it is missing
     */
    public static Optional<Validation> of(
            RunContext context, Recipe whole, PhaseRecipe phase, Supplier<Path> ownData, Log log) {
        Recipe recipe = context.recipe();
        if (!applies(recipe, phase)) {
            return Optional.empty();
        }
        Task task = phase.hasOwnTask()
                ? Datasets.opened(
                        context.spark(),
                        phase.task(),
                        context.specs().get(0),
                        RequiredColumns.of(whole, recipe, phase),
                        ownData.get(),
                        log.progressOnly())
                : recipe.task();
        return Optional.of(new Validation(context, LabelWeights.applied(context.spark(), phase, task), task));
    }

    /**
     * Returns whether a phase has a validation loss. SFT on an environment's expert has none, because the expert would
     * have to replay the held-out episodes at every evaluation.
     */
    private static boolean applies(Recipe recipe, PhaseRecipe phase) {
        if (!(phase instanceof TextPhase || phase.distillsItsSamples())) {
            return false;
        }
        Task task = phase.hasOwnTask() ? phase.task() : recipe.task();
        boolean isWanted = switch (recipe.validation().loss()) {
            case DATASETS -> isDataset(task);
            case ALWAYS -> true;
            case NEVER -> false;
        };
        boolean imitatesExpert = phase instanceof Supervised && recipe.hasEnvironment() && !phase.hasOwnTask();
        return isWanted && !imitatesExpert && task.size(Split.HELD_OUT) > 0;
    }

    private static boolean isDataset(Task task) {
        Task source = DerivedTask.source(task);
        return source instanceof RowTask || source instanceof SnapshotTask;
    }

    /** Returns the names of a phase's validation metrics, for {@link PhaseRecipe#validationMetrics}. */
    static Set<String> metrics(Recipe recipe, PhaseRecipe phase) {
        if (!applies(recipe, phase)) {
            return Set.of();
        }
        Objective objective = phase.objective();
        Set<String> names = new TreeSet<>(List.of("loss"));
        if (phase.distillsItsSamples()) {
            names.addAll(DivergenceStage.METRICS);
        } else if (objective.trainsWriter()) {
            names.addAll(List.of("entropy", "mean_token_accuracy"));
        }
        if (phase.signals().contains(TrainingSignal.FEEDBACK)) {
            names.addAll(List.of(
                    "kl", "rewards/margins", "rewards/chosen", "rewards/rejected", "logps/chosen", "logps/rejected"));
        }
        if (objective.comparesPairs()) {
            names.addAll(List.of("rewards/accuracies", "rewards/margins", "rewards/chosen", "rewards/rejected"));
        }
        if (objective.comparesPairs() && objective.trainsWriter()) {
            names.addAll(List.of("logps/chosen", "logps/rejected"));
        }
        if (phase.signals().contains(TrainingSignal.LABELS)) {
            names.add("labels/accuracy");
        }
        return NamedSets.metrics(phase.hasOwnTask() ? phase.task() : recipe.task(), names);
    }

    /** Returns a hint if evaluations use only some of an opened recipe's held-out rows; otherwise an empty text. */
    public static String hint(Recipe recipe) {
        if (!isDataset(recipe.task())
                || recipe.phases().stream()
                        .allMatch(phase -> phase.hasOwnTask()
                                || phase.validationMetrics(recipe).isEmpty())) {
            return "";
        }
        long rows = recipe.phases().stream()
                .mapToLong(phase -> largestSet(recipe.task(), phase))
                .max()
                .orElseThrow();
        long each = recipe.validation().examplesOf(rows);
        return each == rows
                ? ""
                : "the validation loss uses %,d of the %,d held-out rows (validation.examples), and %,d after the last step (validation.final-examples)"
                        .formatted(
                                each, rows, Math.max(each, recipe.validation().finalExamplesOf(rows)));
    }

    /** Returns the metrics of an evaluation within the phase, [nodes]. */
    public List<SortedMap<String, Measurement>> during(ValidationStage stage) {
        return run(stage, context.recipe().validation()::examplesOf);
    }

    /**
     * Returns the validation metrics at the end of the phase, [nodes]: those of {@link #during}, plus {@code final/}
     * metrics if {@code validation.final-examples} covers more rows.
     */
    public List<SortedMap<String, Measurement>> atEnd(ValidationStage stage) {
        List<SortedMap<String, Measurement>> nodes = during(stage);
        ValidationRecipe settings = context.recipe().validation();
        long rows = largestSet(task, phase);
        if (isDataset(task) && settings.finalExamplesOf(rows) > settings.examplesOf(rows)) {
            List<SortedMap<String, Measurement>> all = run(stage, settings::finalExamplesOf);
            for (int node = 0; node < nodes.size(); node++) {
                SortedMap<String, Measurement> own = nodes.get(node);
                all.get(node).forEach((name, value) -> own.put(FINAL + name, value));
            }
        }
        return nodes;
    }

    private List<SortedMap<String, Measurement>> run(ValidationStage stage, LongUnaryOperator examples) {
        return SetMeasurements.of(task, (setName, set) -> {
            Task rows = Datasets.forPhase(set, phase);
            long count = examples.applyAsLong(rows.size(Split.HELD_OUT));
            return phase instanceof TextPhase text
                    ? stage.run(
                            context.guarded("objective", phase.objective(), phase),
                            new HeldOutItems(
                                    text, Guarded.of(rows, context.engine().componentTimeoutSeconds())),
                            count)
                    : new DivergenceStage(context, phase, stage.policies()).run(rows, count);
        });
    }

    private static long largestSet(Task task, PhaseRecipe phase) {
        ToLongFunction<Task> size = set -> Datasets.forPhase(set, phase).size(Split.HELD_OUT);
        return HeldOutSets.of(task).values().stream().mapToLong(size).max().orElse(size.applyAsLong(task));
    }
}
