package org.waggle.driver.train.phase;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.common.recipe.ModelRecipe.RandomLlama;
import org.waggle.common.recipe.NodeRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Task;
import org.waggle.driver.dataset.Datasets;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.rollout.ContextLengthCheck;

/**
 * Validates a recipe's first problems against a node's model before anything is written. A problem that the model
 * cannot process is reported as a recipe error and leaves no run folder behind.
 *
 * @param recipe a recipe whose tasks generate their own problems
 */
public record FirstProblems(Recipe recipe, NodeRecipe node, ModelSpec model) {
    private static final int MAX_PROBLEMS = 64;

    /** Returns the first error found, if any. */
    public Optional<DeferredRecipeError> findError() {
        return uses().stream().map(this::findError).flatMap(Optional::stream).findFirst();
    }

    /** Returns the length in tokens of the longest of the first training prompts. */
    public int longestPrompt() {
        Use training = new Use("", Split.TRAIN, MAX_PROBLEMS, (index, problem) -> {});
        return problems(training).stream()
                .mapToInt(problem -> reader().tokens(problem).length)
                .max()
                .orElse(0);
    }

    /**
     * A phase or evaluator that consumes problems.
     *
     * @param key its key in the recipe
     * @param most the number of problems in its first batch
     * @param taken validates one problem, given its index
     */
    private record Use(String key, Split split, int most, Taker taken) {}

    private interface Taker {
        void take(long index, Problem problem);
    }

    private List<Use> uses() {
        List<Use> uses = new ArrayList<>();
        recipe.phases().stream()
                .filter(phase -> !phase.hasOwnTask())
                // Such SFT examples come from the environment, which is opened later.
                .filter(phase -> !(recipe.hasEnvironment() && phase instanceof Supervised))
                .forEach(phase -> uses.add(new Use(
                        "phases." + phase.name(), Split.TRAIN, phase.problemsPerStep(), taker(Phase.of(phase)))));
        recipe.evaluators()
                .forEach((name, evaluator) -> uses.add(new Use(
                        "evaluators." + name,
                        Split.HELD_OUT,
                        recipe.problems(evaluator),
                        prompts(evaluator.sampling()))));
        return uses;
    }

    private Taker taker(Phase phase) {
        Guarded<Task> own = task(Split.TRAIN).with(Datasets.forPhase(node.task(), phase));
        return (index, problem) -> phase.requireFits(model, own, seed(), index, problem);
    }

    private Taker prompts(SamplingSettings settings) {
        ContextLengthCheck lengthCheck = new ContextLengthCheck(model, settings);
        return (index, problem) -> lengthCheck.tokens(reader(), problem);
    }

    /** Attributes tokenization errors to the model's recipe key, and all others to the phase or evaluator. */
    private Optional<DeferredRecipeError> findError(Use use) {
        List<Problem> problems = problems(use);
        return refused(vocabulary(), problems, index -> reader().tokens(problems.get(index)))
                .or(() -> refused(use.key(), problems, index -> reader().validate(problems.get(index))))
                .or(() -> refused(use.key(), problems, index -> use.taken().take(index, problems.get(index))));
    }

    private List<Problem> problems(Use use) {
        return task(use.split())
                .callEach(
                        LongStream.range(0, Math.min(use.most(), MAX_PROBLEMS))
                                .boxed()
                                .toList(),
                        index -> "%s problem %d".formatted(use.split() == Split.TRAIN ? "training" : "held-out", index),
                        (it, index) -> it.problem(seed(), use.split(), index));
    }

    private static Optional<DeferredRecipeError> refused(String key, List<Problem> problems, Consumer<Integer> given) {
        try {
            for (int index = 0; index < problems.size(); index++) {
                given.accept(index);
            }
            return Optional.empty();
        } catch (RunException e) {
            return Optional.of(new DeferredRecipeError(key, e.marked()));
        }
    }

    private String vocabulary() {
        String key = "models." + node.model();
        return recipe.models().get(node.model()) instanceof RandomLlama ? key + ".alphabet" : key + ".path";
    }

    private Prompts reader() {
        return TokenizerCache.prompts(model);
    }

    /** Returns the swarm node's own task for the training split, and the recipe's task for the held-out split. */
    private Guarded<Task> task(Split split) {
        return Guarded.of(
                split == Split.TRAIN ? node.task() : recipe.task(),
                recipe.engine().componentTimeoutSeconds());
    }

    private Seed seed() {
        return new Seed(node.seed());
    }
}
