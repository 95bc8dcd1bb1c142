package org.waggle.driver.run.resolve;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.waggle.common.data.Attachment;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.BegunRun;
import org.waggle.common.recipe.resolve.RecipeCheck;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.resolve.TrialRecipes;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.driver.run.preflight.RecipeValidation;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.executor.model.DeferredWeights;
import org.waggle.executor.model.DriverSnapshots;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.score.BlindGuide;

/**
 * Resolves and validates the recipe of a new run, for commands and DataFrames alike.
 *
 * @param logged receives the warnings that resolving has printed, for the run to store
 */
public record TrainingRecipes(RunResolutionContext context, Consumer<Warning> logged, ComponentRegistry components) {
    /** Uses the components of all plugins. */
    public TrainingRecipes(RunResolutionContext context, Consumer<Warning> logged) {
        this(context, logged, PhasePlugin.components());
    }

    /** Checks the models and the first problems too. A {@code RunException} locates an error by {@code source}. */
    public Recipe read(String source, String yaml, List<String> overrides) {
        return checked(resolve(source, yaml, overrides));
    }

    /**
     * As {@link #read}, but a run that cannot fit is refused before the weights of its Hub models are downloaded.
     *
     * @param requireRoom the caller's own memory check; called only if weights have yet to be downloaded
     */
    public Recipe readIfItFits(String source, String yaml, List<String> overrides, Consumer<RunMemory> requireRoom) {
        return checked(DeferredWeights.during(new DriverSnapshots(context.storage()), weights -> {
            Recipe recipe = resolve(
                    source,
                    yaml,
                    overrides,
                    new DownloadGate(weights, context.storage(), requireRoom),
                    Optional.empty());
            // Weights can contradict their configuration, as an LM head that is not really tied does. The defaults
            // must not depend on whether the model was cached.
            boolean isMisjudged = weights.hasHeldBack() && context.modelFacts().reread(context::warn);
            return isMisjudged ? resolve(source, yaml, overrides) : recipe;
        }));
    }

    /** Returns how a new run's recipe follows the replies in its data. The arguments are those of {@link #read}. */
    public LongReplies longReplies(String source, String yaml, List<String> overrides) {
        return new LongReplies(limits -> Optional.of(context.knowing(limits, () -> resolve(source, yaml, overrides))));
    }

    private Recipe checked(Recipe recipe) {
        requireNamedGuides(recipe);
        context.results().keySet().forEach(name -> UnfinishedRun.refuse(context.storage(), name));
        context.warnings().forEach(logged);
        return recipe;
    }

    /** A sampler without a channel is guided by the only reward, which must not be one that knows the answers. */
    private static void requireNamedGuides(Recipe recipe) {
        boolean hasAnswers = !(DerivedTask.source(recipe.task()) instanceof RowTask rows)
                || rows.columns().containsKey(RowTask.ANSWER);
        Set<String> truths = hasAnswers ? Set.of(RowTask.ANSWER) : Set.of();
        recipe.evaluators().forEach((name, evaluator) -> {
            if (evaluator
                            .search()
                            .filter(sampler -> sampler.usesRewards()
                                    && sampler.rewardChannel().isEmpty())
                            .isPresent()
                    && recipe.rewards().values().stream()
                            .anyMatch(reward ->
                                    reward.supports(Attachment.TEXT) && BlindGuide.mayVerify(reward, truths))) {
                throw RunException.input(
                        "Missing value: evaluators.%s.sampler.channel (the reward %s can read the ground truth, so a"
                                + " search that it guides would report pass@n as pass@1; name a reward model or a judge, or this reward if that is intended)",
                        name, String.join(", ", recipe.rewards().keySet()));
            }
        });
    }

    /** As {@link #read}, for a run or series that goes on from its own weights, and keeps its unstated values. */
    public Recipe readToContinue(String source, String yaml, List<String> overrides, BegunRun begun) {
        Recipe recipe = resolve(source, yaml, overrides, this::findError, Optional.of(begun));
        context.warnings().forEach(logged);
        return recipe;
    }

    private Recipe resolve(String source, String yaml, List<String> overrides) {
        return resolve(source, yaml, overrides, this::findError, Optional.empty());
    }

    private Optional<DeferredRecipeError> findError(Recipe read, Supplier<Recipe> finished) {
        return RecipeValidation.findError(read, context.storage());
    }

    private Recipe resolve(
            String source, String yaml, List<String> overrides, RecipeCheck check, Optional<BegunRun> begun) {
        components.replaced().forEach(replaced -> context.warn(WarningKind.REPLACED_COMPONENT.of(replaced)));
        context.continuing(begun);
        RecipeReader reader = new RecipeReader(components, context).continuing(begun);
        Recipe read = reader.read(source, yaml, overrides, check);
        Recipe recipe = begun.map(run -> ThinkingChoice.keptIn(read, run))
                .orElseGet(() -> withPromptChoices(read, reader.overridden(source, yaml, overrides)));
        ReplayQueries.requireRecorded(recipe, context);
        // Only to refuse invalid trials now. A context of their own keeps their choices out of those shown for the run.
        TrialRecipes.of(recipe, components, context.forModels(List.of()));
        return recipe;
    }

    private Recipe withPromptChoices(Recipe read, YamlNode given) {
        Recipe thinking = new ThinkingChoice(context).madeIn(read);
        return new StatedInstruction(context, given)
                .joinedIn(new SharedSystemMessage(context, given).addedTo(thinking));
    }
}
