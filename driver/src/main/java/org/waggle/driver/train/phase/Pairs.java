package org.waggle.driver.train.phase;

import java.util.List;
import java.util.Set;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Seed;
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
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.learn.gradient.ItemMaker;
import org.waggle.executor.learn.gradient.PreferenceWorker;
import org.waggle.executor.model.policy.ModelSpec;

@Doc("Preference training on pairs of chosen and rejected completions.")
public record Pairs(
        String name,
        String model,
        int steps,
        double passes,
        int minSteps,
        LastBatch lastBatch,

        @Default("32") @Doc("Batch size: preference pairs per step.")
        int batchSize,

        @Default("dpo") @Doc("Loss function. Must be a pairwise loss.")
        Objective objective,

        @Auto(Choice.REFERENCE) @Doc("Reference model for the loss.")
        ReferenceRecipe reference,

        @Default("{learning-rate: auto 1e-6 at 4096, schedule: {shape: linear, warm-up: up to 10}}")
        OptimizerRecipe optimizer,

        Interval evaluateEvery,
        EarlyStopping earlyStopping,

        Task task)
        implements TextPhase {
    public Pairs {
        TextPhase.check(steps, batchSize, passes, minSteps);
    }

    @Override
    public Set<TrainingSignal> signals() {
        return Set.of(TrainingSignal.PREFERENCES);
    }

    @Override
    public ItemMaker items(Guarded<Task> task, Seed seed, ModelSpec model) {
        return new PreferenceWorker(task, seed, model.text().maxPositions());
    }

    @Override
    public List<String> contradictions(Recipe recipe) {
        List<String> found = TextPhase.super.contradictions(recipe);
        if (!objective.comparesPairs()) {
            found.add(invalid("objective", "it trains on single completions (must be a pairwise objective)"));
        }
        if (objective.comparesTypical()) {
            found.add(invalid(
                    "objective",
                    "it needs a completion from the policy (must be in a phase of type rl, which samples one)"));
        }
        if (!recipe.task().hasPreferences()) {
            found.add(
                    Conflict.invalid(
                            "phases." + name,
                            "pairs (must have a task with preference pairs: columns chosen and rejected, or others mapped to these roles in task.columns; for rated completions, use the method attribute-reward-model and list the ratings in task.columns, or pair them with SQL)"));
        }
        return found;
    }
}
