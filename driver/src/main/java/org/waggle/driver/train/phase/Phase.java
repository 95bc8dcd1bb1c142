package org.waggle.driver.train.phase;

import java.util.List;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.recipe.EarlyStopping;
import org.waggle.common.recipe.Interval;
import org.waggle.common.recipe.LastBatch;
import org.waggle.common.recipe.OptimizerRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.spi.Task;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.plan.ExperienceSource;
import org.waggle.driver.train.rollout.Exchange;
import org.waggle.driver.train.stage.SampleStore;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;

/** A runnable training phase: its recipe settings, and how it builds batches from the policies and the task. */
public interface Phase extends PhaseRecipe {
    @Override
    @Doc("Phase name in metrics and progress output. Defaults to its type.")
    String name();

    @Override
    @Auto(Choice.MODEL)
    @Doc("Name of the model to train.")
    String model();

    @Override
    @Auto(Choice.STEPS)
    @Doc("Number of training steps, one optimizer update each.")
    int steps();

    @Override
    @Default("0")
    @Doc(
            "Length in passes over the training rows (epochs), which may be fractional. Applies if steps is omitted or -1.")
    double passes();

    @Override
    @Default("auto")
    @Doc("What happens to the rows at the end of a pass that do not fill a batch.")
    LastBatch lastBatch();

    @Override
    @Doc("Optimizer and learning rate settings.")
    OptimizerRecipe optimizer();

    @Override
    @Default("20")
    @Doc("Evaluation interval in steps, or as a fraction of the phase if below 1; 0 evaluates only at the end."
            + " The default is 0.1 if the length follows the table.")
    Interval evaluateEvery();

    @Override
    @Default(EarlyStopping.DEFAULT_KEYS)
    @Doc("Ends the phase when a metric stops improving.")
    EarlyStopping earlyStopping();

    @Override
    @Default("recipe")
    @Doc("Training data of this phase. Evaluators use the recipe's top-level task.")
    Task task();

    /**
     * Returns the source of this phase's training batches.
     *
     * @param store where rollouts are written
     * @param exchange supplies groups from other nodes
     */
    ExperienceSource experience(RunContext context, SampleStore store, Exchange exchange);

    /**
     * Checks that the model can process a training problem, failing as a training step would.
     *
     * @param task the task that produced the problem
     * @param seed the seed of the task's problems
     * @throws org.waggle.common.failure.RunException if the model cannot process it
     */
    void requireFits(ModelSpec model, Guarded<Task> task, Seed seed, long index, Problem problem);

    /** Returns the model's input sequences for a training problem. The parameters are those of {@link #requireFits}. */
    default List<ExampleSequence> example(ModelSpec model, Guarded<Task> task, Seed seed, long index, Problem problem) {
        return List.of(ExampleSequence.prompt(TokenizerCache.prompts(model).tokens(problem)));
    }

    /** Returns a recipe's phase as a runnable phase. */
    static Phase of(PhaseRecipe recipe) {
        return (Phase) recipe;
    }

    /** Checks the ranges of keys that all phases have. */
    static void check(int steps, double passes) {
        Check.that(steps >= 1 || steps == BY_PASSES, "steps", steps, "must be >= 1, or -1 to follow the rows");
        Check.that(passes >= 0, "passes", passes, "must be >= 0");
    }
}
