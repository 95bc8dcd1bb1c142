package org.waggle.driver.run.memory.estimate;

import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.recipe.NodeRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.driver.train.phase.FirstProblems;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.RowTask;

/**
 * A trained model, with the facts from files that its memory plan needs.
 *
 * @param longestPrompt the length of the longest prompt, in tokens
 * @param references the models of their own that its phases compare it with, such as a teacher
 * @param towers the vision towers of it and of the models that score its prompts; empty if those have no images
 */
record PlannedModel(BaseModel base, int longestPrompt, List<BaseModel> references, List<TowerFootprint> towers) {
    /**
     * Measures a model's longest prompt. Only this model's tasks count, because its tokenizer may not cover another
     * model's tasks.
     */
    static PlannedModel of(Recipe recipe, Model model) {
        Stream<Recipe> evaluated = recipe.evaluators().isEmpty() ? Stream.empty() : Stream.of(recipe);
        Stream<Recipe> scored = recipe.phases().stream()
                .filter(phase -> phase.sampling().isPresent() || phase.signals().contains(TrainingSignal.REWARDS))
                .map(recipe::of);
        int longest = Stream.concat(evaluated, scored)
                .distinct()
                .mapToInt(view -> promptTokens(view, model.spec()))
                .max()
                .orElse(0);
        return new PlannedModel(BaseModel.of(model), longest, List.of(), List.of());
    }

    private static int promptTokens(Recipe view, ModelSpec model) {
        if (view.hasEnvironment()) {
            return view.episodes().maxPromptTokens();
        }
        NodeRecipe node = view.node(model.name());
        return DerivedTask.source(node.task()) instanceof RowTask dataset
                ? dataset.plannedTokens()
                : new FirstProblems(view, node, model).longestPrompt();
    }

    PlannedModel with(List<BaseModel> others) {
        return new PlannedModel(base, longestPrompt, others, towers);
    }

    PlannedModel withTowers(List<TowerFootprint> others) {
        return new PlannedModel(base, longestPrompt, references, others);
    }

    ModelSpec spec() {
        return base.spec();
    }

    /** Returns the tokens of the longest prompt with the longest completion, or of the longest episode. */
    int longestSequence(Recipe recipe) {
        int episode = recipe.hasEnvironment() ? recipe.episodes().maxContextTokens() : 0;
        return spec().modality()
                .withinContext(episode > 0 ? episode : (long) longestPrompt + recipe.longestCompletion());
    }
}
