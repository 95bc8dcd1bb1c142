package org.waggle.driver.phase;

import java.util.List;
import java.util.Set;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Seed;
import org.waggle.common.recipe.Later;
import org.waggle.common.recipe.OptimizerRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.Task;
import org.waggle.executor.gradient.DemonstrationWorker;
import org.waggle.executor.gradient.ItemMaker;
import org.waggle.executor.guard.Guarded;

/** Supervised training on the task's demonstrations. */
@Doc("Supervised training on the task's demonstrations.")
public record Supervised(
        @Doc("Name of the phase in metrics and progress; its type unless said.")
        String name,

        @Auto(Choice.MODEL) @Doc("Name of the model that is trained.")
        String model,

        @Default("200") @Doc("Number of steps, one update each.")
        int steps,

        @Default("32") @Doc("Demonstrations of one step.") int batchSize,

        @Default("cross-entropy") @Doc("Loss that is descended.")
        Objective objective,

        @Default("{learning-rate: auto 2e-5, schedule: {shape: linear, warm-up: 10}}") @Doc("How updates are made.")
        OptimizerRecipe optimizer,

        @Default("20") @Doc("Steps between evaluations; 0 evaluates at the end only.")
        int evaluateEvery,

        @Later @Default("recipe") @Doc("Where its training problems come from; evaluators ask those of the recipe.")
        Task task)
        implements TextPhase {
    /** Checks every range. */
    public Supervised {
        TextPhase.check(steps, batchSize, evaluateEvery);
    }

    @Override
    public Set<TrainingSignal> signals() {
        return Set.of(TrainingSignal.DEMONSTRATIONS);
    }

    @Override
    public ItemMaker items(Guarded<Task> task, Seed seed, int positions) {
        return new DemonstrationWorker(task, seed, positions);
    }

    @Override
    public List<String> contradictions(Recipe recipe) {
        List<String> found = TextPhase.super.contradictions(recipe);
        if (objective.comparesPairs()) {
            found.add("Invalid phases.%s.objective: compares pairs (must take demonstrations one by one)"
                    .formatted(name));
        }
        if (!recipe.task().hasDemonstrations()) {
            found.add("Invalid phases.%s: sft (the task has no demonstrations to learn from)".formatted(name));
        }
        return found;
    }
}
