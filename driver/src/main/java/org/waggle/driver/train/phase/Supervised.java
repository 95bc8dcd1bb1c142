package org.waggle.driver.train.phase;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Seed;
import org.waggle.common.recipe.Conflict;
import org.waggle.common.recipe.EarlyStopping;
import org.waggle.common.recipe.EpisodeRecipe;
import org.waggle.common.recipe.Interval;
import org.waggle.common.recipe.LastBatch;
import org.waggle.common.recipe.OptimizerRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.Task;
import org.waggle.driver.train.context.RunContext;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.learn.gradient.ItemMaker;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.rollout.episode.ExpertTask;

@Doc("Supervised fine-tuning (SFT) on the task's completions.")
public record Supervised(
        String name,
        String model,
        int steps,
        double passes,
        int minSteps,
        LastBatch lastBatch,

        @Default("32") @Doc("Batch size: examples per step.")
        int batchSize,

        @Default("cross-entropy") @Doc("Loss function.") Objective objective,

        @Default("{learning-rate: auto 2e-5 at 4096, schedule: {shape: linear, warm-up: up to 10}}")
        OptimizerRecipe optimizer,

        Interval evaluateEvery,
        EarlyStopping earlyStopping,

        Task task)
        implements TextPhase {
    public Supervised {
        TextPhase.check(steps, batchSize, passes, minSteps);
    }

    @Override
    public Set<TrainingSignal> signals() {
        return Set.of(TrainingSignal.DEMONSTRATIONS);
    }

    @Override
    public ItemMaker items(Guarded<Task> task, Seed seed, ModelSpec model) {
        return RunRules.of(model).demonstrations(task, seed);
    }

    /**
     * Returns the task that supplies a node's demonstrations. A phase with its own task trains on that task's
     * conversations, rather than on an environment's expert.
     */
    @Override
    public Guarded<Task> examples(RunContext context, int node) {
        return examples(
                context.task(node), context.environment(), context.recipe().episodes());
    }

    Guarded<Task> examples(Guarded<Task> own, Optional<Guarded<Environment>> environment, EpisodeRecipe limits) {
        return environment
                .filter(any -> !hasOwnTask())
                .map(guarded -> own.with(new ExpertTask(own.component(), guarded, limits.maxTurns())))
                .orElse(own);
    }

    @Override
    public List<String> contradictions(Recipe recipe) {
        List<String> found = TextPhase.super.contradictions(recipe);
        if (objective.comparesPairs()) {
            found.add(invalid("objective", "it is pairwise (must train on single completions)"));
        }
        // An environment may have an expert; ExpertTask reports a problem without a completion.
        if (!recipe.task().hasDemonstrations() && (hasOwnTask() || !recipe.hasEnvironment())) {
            found.add(Conflict.invalid(
                    "phases." + name,
                    "sft (the task has no completions to train on; if a column holds them, list it"
                            + " in task.columns as completion, along with the prompt's)"));
        }
        return found;
    }
}
