package org.waggle.driver.run.preflight;

import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Environment;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.snapshot.SnapshotManifest;
import org.waggle.driver.dataset.snapshot.SnapshotTask;
import org.waggle.driver.dataset.tables.ReferenceCheck;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.Models;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.EpisodeFormat;
import org.waggle.executor.prompt.image.ProblemImages;
import org.waggle.executor.rollout.episode.EnvironmentReward;
import org.waggle.executor.rollout.episode.Openings;
import org.waggle.executor.rollout.inference.EpisodeRunner;
import org.waggle.executor.score.environment.PythonEnvironment;

/**
 * Opens the episode of a recipe's first problem before training, where {@code failed-rewards: drop} cannot hide a
 * failure.
 *
 * @param recipe a recipe whose dataset has been read
 * @param environment the recipe's environment, bound to its code and tables
 */
public record EnvironmentCheck(Recipe recipe, Guarded<Environment> environment, ModelSpec model)
        implements Serializable {
    /**
     * Returns whether a part of a recipe runs episodes in the environment. A part that trains a reward model does not.
     */
    public static boolean appliesTo(Recipe part) {
        return part.hasEnvironment()
                && part.phases().stream().anyMatch(phase -> phase.objective().trainsWriter());
    }

    /** Returns what is wrong with a recipe's episodes, as far as is known without opening one. */
    public static Optional<DeferredRecipeError> findError(Recipe recipe, Storage storage) {
        if (!recipe.hasEnvironment()
                && !Components.find(recipe, EnvironmentReward.class).isEmpty()
                && recipe.phases().stream().noneMatch(PhaseRecipe::replays)) {
            return Optional.of(new DeferredRecipeError(
                    "rewards", "Missing value: environment (the reward environment scores its episodes)"));
        }
        Optional<DeferredRecipeError> unknown = unknownReward(recipe);
        if (unknown.isPresent()) {
            return unknown;
        }
        try {
            recipe.parts().stream()
                    .filter(EnvironmentCheck::appliesTo)
                    .flatMap(part -> Models.ofNodes(part, storage).stream())
                    .map(Model::spec)
                    .forEach(EpisodeRunner::requireChatTemplate);
            return Optional.empty();
        } catch (RunException e) {
            return Optional.of(new DeferredRecipeError("environment", e.marked()));
        }
    }

    /**
     * Returns an error if the recipe uses a reward that the environment never returns, which would score every episode
     * 0.
     */
    private static Optional<DeferredRecipeError> unknownReward(Recipe recipe) {
        return recipe.environment()
                .rewardNames()
                .flatMap(known -> Components.find(recipe, EnvironmentReward.class).stream()
                        .map(EnvironmentReward::name)
                        .filter(name -> name.isEmpty() ? known.isEmpty() : !known.contains(name))
                        .findFirst()
                        .map(name -> known.isEmpty()
                                ? "Invalid reward: environment (this environment returns no rewards; use one that"
                                        + " scores the answer)"
                                : "Invalid name of the reward environment: %s (the environment returns %s)"
                                        .formatted(name, String.join(", ", known)))
                        .map(message -> new DeferredRecipeError("rewards", message)));
    }

    /**
     * As {@link #hints}, and also opens the dataset's rows that seem to select an unknown environment, unless failed
     * episodes are dropped.
     *
     * @throws RunException if an episode cannot be opened
     */
    public List<Warning> beforeNewRun() {
        List<Warning> hints = hints();
        if (recipe.failedRewards() == FailedReward.STOP && recipe.task() instanceof SnapshotTask task) {
            Seed seed = new Seed(recipe.seed());
            PythonEnvironment.withUnknownFactory(environment.component(), task.problems())
                    .forEach(row -> Openings.of(environment, row, seed.at("check"), 0));
        }
        return hints;
    }

    /**
     * Opens the first episode, and that of the longest row if it may not fit, and returns hints about their prompts.
     *
     * @throws org.waggle.common.failure.RunException if the episode cannot be opened
     */
    public List<Warning> hints() {
        Seed seed = new Seed(recipe.seed());
        Problem problem = Guarded.of(recipe.task(), recipe.engine().componentTimeoutSeconds())
                .call("training problem 0", task -> task.problem(seed, Split.TRAIN, 0));
        environment.callWithoutTimeout("before the first episode", it -> {
            it.prepare();
            return true;
        });
        Chat opening = Openings.of(environment, problem, seed.at("check"), 0);
        Chat again = Openings.of(environment, problem, seed.at("check"), 1);
        EpisodeFormat format = new EpisodeFormat(TokenizerCache.prompts(model), opening);
        List<Warning> hints = new ArrayList<>();
        if (!Chats.tree(opening).equals(Chats.tree(again))) {
            hints.add(WarningKind.ENVIRONMENT_IGNORES_SEED.of(
                    "%s opened problem %s differently twice with one seed, so it ignores the seed: a group then trains on the common prefix of its openings, its advantages compare different starts, and the run is not reproducible"
                            .formatted(environment.name(), problem.id())));
        }
        if (format.bypassesTemplateTools()) {
            hints.add(WarningKind.NO_TOOL_FORMAT.of(
                    "the model's chat template has no tool format that Waggle can parse, so the tool schemas go into"
                            + " the system prompt, and calls are written in <tool_call> tags"));
        }
        // SFT alone plays no episode of the policy.
        if (recipe.longestCompletion() > 0) {
            tooLong(new Measured(problem, format.prompt().length)).ifPresent(hints::add);
        }
        return hints;
    }

    /** A problem with the tokens of its prompt or its opening. */
    private record Measured(Problem problem, int tokens) {}

    private Optional<Warning> tooLong(Measured first) {
        Stream<Measured> others = Stream.of(
                        ReferenceCheck.withLongestSchemas(recipe, environment.component()), longestRow(first))
                .flatMap(Optional::stream)
                .map(this::opened);
        return Stream.concat(Stream.of(first), others)
                .max(Comparator.comparingInt(Measured::tokens))
                .filter(longest -> longest.tokens() > room())
                .map(longest -> WarningKind.OPENING_TOO_LONG.of(
                        "the opening of problem %s has %,d tokens, so its episodes will fail (must be at most %,d: episodes.max-prompt-tokens, or the context length minus %s)"
                                .formatted(
                                        longest.problem().id(), longest.tokens(), room(), Term.KEY.of("max-tokens"))));
    }

    private Measured opened(Problem problem) {
        Chat opening = Openings.of(environment, problem, new Seed(recipe.seed()).at("check"), 0);
        return new Measured(problem, new EpisodeFormat(TokenizerCache.prompts(model), opening).prompt().length);
    }

    /** Returns the row with the longest prompt, unless every row would fit even on top of the first opening. */
    private Optional<Problem> longestRow(Measured first) {
        int spare = room() - first.tokens();
        if (!(recipe.task() instanceof SnapshotTask task) || longestTokens(task) <= spare) {
            return Optional.empty();
        }
        return task.problems()
                .filter(row -> ProblemImages.any(row) || bytes(row) > spare)
                .map(row -> new Measured(
                        row, TokenizerCache.prompts(model).tokens(EpisodeFormat.withCallsParsed(row)).length))
                .max(Comparator.comparingInt(Measured::tokens))
                .map(Measured::problem);
    }

    private static int longestTokens(SnapshotTask task) {
        return SnapshotManifest.read(task.hadoop().open(), new Path(task.folder()))
                .map(SnapshotManifest::longestTokens)
                .filter(tokens -> tokens > 0)
                .orElse(Integer.MAX_VALUE);
    }

    /** A text has no more tokens than bytes, so short rows need no tokenizing. */
    private static int bytes(Problem row) {
        return (row.prompt() + row.chat().json()).getBytes(StandardCharsets.UTF_8).length;
    }

    private int room() {
        return recipe.episodes().longestPrompt(model.text().maxPositions(), recipe.longestCompletion());
    }
}
