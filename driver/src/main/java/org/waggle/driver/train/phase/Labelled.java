package org.waggle.driver.train.phase;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.LabelledReply;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Conflict;
import org.waggle.common.recipe.EarlyStopping;
import org.waggle.common.recipe.Interval;
import org.waggle.common.recipe.LastBatch;
import org.waggle.common.recipe.OptimizerRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.ReferenceRecipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.Task;
import org.waggle.driver.dataset.snapshot.SnapshotTask;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.learn.gradient.ItemMaker;
import org.waggle.executor.learn.gradient.LabelWorker;
import org.waggle.executor.learn.gradient.RatingWorker;
import org.waggle.executor.learn.gradient.ReasoningSteps;
import org.waggle.executor.learn.gradient.UnpairedWorker;
import org.waggle.executor.learn.objective.UnpairedObjective;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.HeldOutView;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.text.tokenizer.ReservedExtra;

@Doc("Trains on completions with labels or ratings: an outcome or process reward model or, with KTO, the policy.")
public record Labelled(
        String name,
        String model,
        int steps,
        double passes,
        int minSteps,
        LastBatch lastBatch,

        @Default("32") @Doc("Batch size: completions per step.")
        int batchSize,

        @Default("\"\\n\"") @Doc("Separator between reasoning steps, for completions with one label per step.")
        String separator,

        @Default("binary-cross-entropy") @Doc("Loss function. Must accept labels or ratings.")
        Objective objective,

        @Default("none") @Auto(Choice.REFERENCE) @Doc("Reference model for a loss that trains the policy.")
        ReferenceRecipe reference,

        @Default("{learning-rate: auto 1e-5 at 4096, schedule: {shape: linear, warm-up: up to 10}}")
        OptimizerRecipe optimizer,

        @Default("0") Interval evaluateEvery,

        EarlyStopping earlyStopping,
        Task task)
        implements TextPhase {
    public Labelled {
        TextPhase.check(steps, batchSize, passes, minSteps);
    }

    @Override
    public Set<TrainingSignal> signals() {
        if (unpaired().isPresent()) {
            return Set.of(TrainingSignal.FEEDBACK);
        }
        return Set.of(isRated() ? TrainingSignal.DEMONSTRATIONS : TrainingSignal.LABELS);
    }

    private Optional<UnpairedObjective> unpaired() {
        return UnpairedObjective.in(objective);
    }

    private boolean isRated() {
        return !objective.attributes().isEmpty();
    }

    @Override
    public ItemMaker items(Guarded<Task> task, Seed seed, ModelSpec model) {
        if (unpaired().isPresent()) {
            return new UnpairedWorker(
                    task, seed, maxTokens(task.component(), model), unpaired().get());
        }
        return isRated()
                ? new RatingWorker(task, seed, model.text().maxPositions(), objective.attributes())
                : new LabelWorker(task, seed, model.text().maxPositions(), new ReasoningSteps(separator));
    }

    private static int maxTokens(Task task, ModelSpec model) {
        int context = model.text().maxPositions();
        return DerivedTask.source(task instanceof HeldOutView view ? view.task() : task) instanceof SnapshotTask rows
                ? rows.settings().maxTokensWithin(context)
                : context;
    }

    private List<String> contradictions(UnpairedObjective loss, Task rows) {
        List<String> found = new ArrayList<>();
        if (!TrainingSignal.FEEDBACK.isIn(rows)) {
            found.add(
                    Conflict.invalid(
                            "phases." + name,
                            "the task has no labels (must have the columns completion and label, or chosen and rejected, or others mapped to these roles in task.columns)"));
        }
        if (loss.readsMismatched() && batchSize < 2) {
            found.add(
                    invalid("batch-size", "1 (must be >= 2: the KL estimate gives each prompt another's completion)"));
        }
        return found;
    }

    @Override
    public List<String> contradictions(Recipe recipe) {
        List<String> found = TextPhase.super.contradictions(recipe);
        if (unpaired().isPresent()) {
            found.addAll(contradictions(unpaired().get(), recipe.task()));
            return found;
        }
        if (objective.trainsWriter() || objective.comparesPairs()) {
            found.add(invalid(
                    "objective",
                    "it does not use labels (must be binary-cross-entropy, or another objective that does)"));
        }
        if (isRated()) {
            found.addAll(missingRatings(DerivedTask.source(recipe.task())));
        } else if (!recipe.task().hasLabels()) {
            found.add(Conflict.invalid(
                    "phases." + name,
                    "the task has no labels (must have completions, with their labels in columns.label)"));
        }
        return found;
    }

    /**
     * Returns an error message if an attribute has no rating column. Individual rows may lack a rating, so a misspelt
     * attribute would otherwise silently stay untrained.
     */
    private List<String> missingRatings(Task source) {
        if (!(source instanceof RowTask rows)) {
            return List.of();
        }
        List<String> missing = objective.attributes().stream()
                .filter(attribute -> !rows.columns().containsKey(attribute))
                .toList();
        return missing.isEmpty()
                ? List.of()
                : List.of(Conflict.invalid(
                        "phases." + name,
                        "the task has no ratings of %s (must have them in its columns, as in {prompt: prompt, completion: response, %2$s: %2$s})",
                        missing,
                        missing.get(0)));
    }

    @Override
    public void validate(Task rows, Problem problem) {
        if (unpaired().isPresent()) {
            if (rows.hasLabels()) {
                UnpairedWorker.label(rows.labelledReply(problem, new Seed(0)));
            }
            return;
        }
        if (isRated()) {
            RatingWorker.ratings(problem, objective.attributes());
            return;
        }
        LabelledReply reply = rows.labelledReply(problem, new Seed(0));
        int listed = ReservedExtra.json(problem, ReservedExtra.STEPS).size();
        int count = listed > 0 ? listed : new ReasoningSteps(separator).count(reply.text());
        if (reply.labels().length != count && (listed > 0 || reply.labels().length > 1)) {
            throw RunException.input(
                    "Invalid labels: %d for %d steps (must be one for each step)", reply.labels().length, count);
        }
    }
}
