package org.waggle.driver.run.resolve;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.waggle.common.data.Records;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.driver.dataset.format.RowMessages;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Gives a model the system message with which all its training conversations open, unless the recipe states one.
 * Training is the same either way, but inference and exports would otherwise prompt the model without it.
 *
 * @param given the recipe as its user stated it
 */
record SharedSystemMessage(RunResolutionContext context, YamlNode given) {
    /** Chooses for a new run. */
    Recipe addedTo(Recipe recipe) {
        Map<String, ModelRecipe> models = new TreeMap<>(recipe.models());
        models.replaceAll((name, model) -> model instanceof ModelRecipe.Pretrained pretrained
                        && model.prompts() instanceof PromptRecipe.Chat chat
                        && !chat.joinsSystem()
                        && isUnstated(name, pretrained, chat)
                ? shared(recipe, name)
                        .filter(system -> !system.equals(chat.system()))
                        .map(system -> with(name, pretrained, chat, system))
                        .orElse(model)
                : model);
        return Records.with(recipe, "models", models);
    }

    private boolean isUnstated(String name, ModelRecipe.Pretrained model, PromptRecipe.Chat chat) {
        if (YamlPath.at(given, "models.%s.prompts.system".formatted(name)).isPresent()) {
            return false;
        }
        return chat.system().isEmpty()
                || (context.checkpoint(model.path()).format().prompts() instanceof PromptRecipe.Chat inherited
                        && inherited.system().equals(chat.system()));
    }

    private Optional<String> shared(Recipe recipe, String name) {
        List<PhaseRecipe> phases = recipe.phases().stream()
                .filter(phase -> phase.model().equals(name) && !phase.replays())
                .toList();
        List<ProblemSearch> searches = phases.stream()
                .filter(phase -> phase.objective().trainsWriter())
                .flatMap(phase -> recipe.of(phase).task() instanceof RowTask rows && hasConversations(rows)
                        ? Stream.of(new ProblemSearch(context, rows, phase))
                        : Stream.empty())
                .toList();
        if (searches.isEmpty() || searches.size() < phases.size()) {
            return Optional.empty();
        }
        return searches.get(0)
                .first(any -> true)
                .flatMap(RowMessages::system)
                .filter(system -> searches.stream()
                        .allMatch(rows -> rows.first(
                                        problem -> !RowMessages.system(problem).equals(Optional.of(system)))
                                .isEmpty()));
    }

    /** Inference asks for a column of system messages, as for any other part of the prompts. */
    private static boolean hasConversations(RowTask rows) {
        Map<String, String> roles = rows.columns();
        return rows.preprocessing() instanceof Preprocessing.Standard
                && !roles.containsKey(RowTask.SYSTEM)
                && (roles.containsKey(RowTask.MESSAGES)
                        || (rows.hasPreferences() && !roles.containsKey(RowTask.PROMPT)));
    }

    private ModelRecipe with(String name, ModelRecipe.Pretrained model, PromptRecipe.Chat chat, String system) {
        context.decided(
                "models.%s.prompts.system".formatted(name), "that of the data", "all conversations open with it");
        return Records.with(model, "prompts", Records.with(chat, "system", system));
    }
}
