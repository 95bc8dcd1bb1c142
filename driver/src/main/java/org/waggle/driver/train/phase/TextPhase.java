package org.waggle.driver.train.phase;

import java.util.List;
import java.util.Set;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.failure.Check;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Task;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.plan.ExperienceSource;
import org.waggle.driver.train.rollout.Exchange;
import org.waggle.driver.train.stage.SampleStore;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.learn.gradient.ItemMaker;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;

/** An offline phase: each step is one update on a batch of the task's own completions. */
public interface TextPhase extends Phase {
    /** Returns the number of examples or preference pairs per step. */
    int batchSize();

    @Override
    @Default("10")
    @Doc("Fewest steps if the length follows the table. The default is 200 for a diffusion model.")
    int minSteps();

    /**
     * Returns the converter from the task's examples to training items.
     *
     * @param seed the seed of the task's problems
     */
    ItemMaker items(Guarded<Task> task, Seed seed, ModelSpec model);

    /** Returns the task that a node's items are made from. */
    default Guarded<Task> examples(RunContext context, int node) {
        return context.task(node);
    }

    @Override
    default Set<String> validationMetrics(Recipe recipe) {
        return Validation.metrics(recipe, this);
    }

    @Override
    default int updatesPerStep() {
        return 1;
    }

    @Override
    default int problemsPerStep() {
        return batchSize();
    }

    @Override
    default ExperienceSource experience(RunContext context, SampleStore store, Exchange exchange) {
        return new TextSource(
                context,
                node -> items(
                        examples(context, node),
                        context.seed(node),
                        context.specs().get(node)));
    }

    @Override
    default void requireFits(ModelSpec model, Guarded<Task> task, Seed seed, long index, Problem problem) {
        example(model, task, seed, index, problem);
    }

    @Override
    default List<ExampleSequence> example(ModelSpec model, Guarded<Task> task, Seed seed, long index, Problem problem) {
        TrainingItem item =
                items(task, seed, model).item(TokenizerCache.prompts(model), new GroupId(1, 0, (int) index), index);
        return RunRules.of(model).example(item, this);
    }

    /** Validates the ranges of the settings that all offline phases share. */
    static void check(int steps, int batchSize, double passes, int minSteps) {
        Check.that(minSteps >= 1, "min-steps", minSteps, "must be >= 1");
        Phase.check(steps, passes);
        Check.that(batchSize >= 1, "batch-size", batchSize, "must be >= 1");
    }
}
