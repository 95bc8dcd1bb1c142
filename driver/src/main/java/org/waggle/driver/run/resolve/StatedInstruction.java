package org.waggle.driver.run.resolve;

import java.util.Map;
import java.util.TreeMap;
import org.waggle.common.data.Records;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.executor.prompt.Instruction;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.Query;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Joins a stated system message to those that the rows or an environment bring, which would otherwise replace it. If
 * training meets none, the model keeps its message as a fallback.
 *
 * @param given the recipe as its user stated it
 */
record StatedInstruction(RunResolutionContext context, YamlNode given) {
    /** Chooses for a new run. */
    Recipe joinedIn(Recipe recipe) {
        Map<String, ModelRecipe> models = new TreeMap<>(recipe.models());
        models.replaceAll((name, model) -> {
            String keys = "models.%s.prompts.".formatted(name);
            if (!(model instanceof ModelRecipe.Pretrained pretrained
                            && model.prompts() instanceof PromptRecipe.Chat chat)
                    || !chat.hasSystemMessage()
                    || YamlPath.at(given, keys + "system").isEmpty()
                    || YamlPath.at(given, keys + "joins-system").isPresent()
                    || !meetsOthers(recipe, name, chat.system())) {
                return model;
            }
            context.decided(keys + "joins-system", "true", "the prompts may have system messages of their own");
            return Records.with(pretrained, "prompts", Records.with(chat, "joins-system", true));
        });
        return Records.with(recipe, "models", models);
    }

    private boolean meetsOthers(Recipe recipe, String name, String text) {
        return recipe.phases().stream()
                .filter(phase -> phase.model().equals(name))
                .anyMatch(phase -> (recipe.hasEnvironment() && phase.sampling().isPresent())
                        || (DerivedTask.source(recipe.of(phase).task()) instanceof RowTask rows
                                && !(rows instanceof Query)
                                && new ProblemSearch(context, rows, phase)
                                        .first(problem -> new Instruction(text).competesIn(problem))
                                        .isPresent()));
    }
}
