package org.waggle.driver.run.resolve;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.waggle.common.data.Records;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.recipe.resolve.BegunRun;
import org.waggle.common.recipe.resolve.StoredPrompts;
import org.waggle.driver.dataset.validation.TrainedCompletions;
import org.waggle.executor.model.ModelSource;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.ChatTemplate;
import org.waggle.executor.prompt.ThinkingSwitch;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Turns on the {@link ThinkingSwitch} of a model that is trained on reasoning, unless the recipe sets it. The model
 * would otherwise learn to reason, and then be prompted not to. One such row suffices, since replies without reasoning
 * are trained correctly with the switch on.
 */
public record ThinkingChoice(RunResolutionContext context) {
    /** Chooses for a new run. */
    Recipe madeIn(Recipe recipe) {
        Recipe chosen = recipe;
        for (PhaseRecipe phase : recipe.phases()) {
            if (phase.objective().trainsWriter()
                    && !phase.signals().contains(TrainingSignal.REWARDS)
                    && !phase.replays()
                    && recipe.of(phase).task() instanceof RowTask rows
                    && rows.preprocessing() instanceof Preprocessing.Standard) {
                String name = recipe.models().get(phase.model()) instanceof ModelRecipe.Copy copy
                        ? copy.model()
                        : phase.model();
                chosen = madeIn(chosen, name, rows, phase);
            }
        }
        return chosen;
    }

    private Recipe madeIn(Recipe recipe, String name, RowTask rows, PhaseRecipe phase) {
        if (!(recipe.models().get(name) instanceof ModelRecipe.Pretrained model
                && model.prompts() instanceof PromptRecipe.Chat chat)) {
            return recipe;
        }
        Optional<ThinkingSwitch> needed = ThinkingSwitch.of(TokenizerCache.prompts(files(model), chat))
                .filter(thinking -> !chat.variables().containsKey(thinking.name()))
                .filter(thinking -> isNeeded(thinking, rows, phase));
        needed.ifPresent(thinking -> context.decided(
                "models.%s.prompts.variables.%s".formatted(name, thinking.name()),
                "\"true\"",
                "the completions have reasoning"));
        return needed.map(thinking -> with(recipe, name, thinking.name(), "true"))
                .orElse(recipe);
    }

    private Map<String, String> files(ModelRecipe.Pretrained model) {
        Map<String, String> files = ModelSource.resolve(context.storage(), model.path())
                .folder()
                .spec()
                .files();
        if (model.chatTemplate().isEmpty()) {
            return files;
        }
        Map<String, String> edited = new TreeMap<>(files);
        edited.put(ChatTemplate.FILE, model.chatTemplate());
        return edited;
    }

    /** The first row with reasoning may be the last of a sorted table. */
    private boolean isNeeded(ThinkingSwitch thinking, RowTask task, PhaseRecipe phase) {
        return new ProblemSearch(context, task, phase)
                .first(problem -> TrainedCompletions.of(task, problem).stream()
                        .anyMatch(completion -> thinking.isNeededBy(completion.problem(), completion.text())))
                .isPresent();
    }

    /** Keeps what a begun run has chosen. A switch that its user had set follows the user's edits instead. */
    static Recipe keptIn(Recipe recipe, BegunRun run) {
        Recipe kept = recipe;
        for (String name : recipe.models().keySet()) {
            if (StoredPrompts.ofRun(run.source(), run.recipe(), name).orElse(null)
                    instanceof PromptRecipe.Chat stored) {
                for (String variable : ThinkingSwitch.NAMES) {
                    String value = stored.variables().get(variable);
                    if (value != null && !run.given().orElse("").contains(variable + ":")) {
                        kept = with(kept, name, variable, value);
                    }
                }
            }
        }
        return kept;
    }

    /** Returns a recipe that evaluates a model with the switch of its training, unless the recipe sets that. */
    public static Recipe keptIn(Recipe recipe, PromptRecipe trained) {
        Recipe kept = recipe;
        String name = recipe.phases().get(recipe.phases().size() - 1).model();
        for (String variable : ThinkingSwitch.NAMES) {
            String value =
                    trained instanceof PromptRecipe.Chat chat ? chat.variables().get(variable) : null;
            kept = value == null ? kept : with(kept, name, variable, value);
        }
        return kept;
    }

    /** Returns the recipe with a template variable of a model, unless that has one by this name. */
    private static Recipe with(Recipe recipe, String name, String variable, String value) {
        if (!(recipe.models().get(name) instanceof ModelRecipe.Pretrained model
                && model.prompts() instanceof PromptRecipe.Chat chat)) {
            return recipe;
        }
        Map<String, String> variables = new TreeMap<>(chat.variables());
        variables.putIfAbsent(variable, value);
        Map<String, ModelRecipe> models = new TreeMap<>(recipe.models());
        models.put(name, Records.with(model, "prompts", Records.with(chat, "variables", variables)));
        return Records.with(recipe, "models", models);
    }
}
