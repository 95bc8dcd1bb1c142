package org.waggle.common.recipe.resolve;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.resolve.DefaultKeys.Undecided;
import org.waggle.common.recipe.resolve.ResolutionContext.Checkpoint;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlParser;
import org.waggle.common.recipe.yaml.YamlPath;

/** Takes the prompt settings and the columns that a recipe leaves unstated from its models' {@link TrainedFormat}. */
record InheritedFormat(AutoValues recipe) {
    private static final String PROMPTS = "prompts";
    private static final String VARIABLES = "variables";
    private static final PromptRecipe USUAL_CHAT = new PromptRecipe.Chat("", Map.of());

    /** Returns the format of the model at a recipe path, such as {@code models.policy}; empty if it has no folder. */
    Optional<TrainedFormat> of(String model) {
        Optional<TrainedFormat> own = recipe.at(model + ".path")
                .map(path -> recipe.context().checkpoint(path).format());
        return recipe.context()
                .evaluated()
                .filter(any -> model.equals(recipe.model(recipe.lastPhase())))
                .map(other -> other.columns().isEmpty() && own.isPresent()
                        ? new TrainedFormat(
                                other.prompts(),
                                own.get().columns(),
                                own.get().extract(),
                                own.get().labelType(),
                                other.limits())
                        : other)
                .or(() -> own);
    }

    /** Returns the format of the model that reads a task: that of the task's phase, else that of the last phase. */
    Optional<TrainedFormat> ofTask(Undecided key) {
        String phase = key.path().startsWith("phases[") ? AutoValues.phase(key) : recipe.lastPhase();
        return of(recipe.model(phase));
    }

    /** Resolves the {@code prompts} of the model in a folder. */
    YamlNode prompts(String folder, Undecided key) {
        boolean hasNewTemplate = key.record().values().get("chat-template") instanceof YamlNode.Scalar template
                && !template.missing()
                && !template.text().isEmpty();
        Checkpoint model = recipe.context().checkpoint(folder);
        boolean hasTemplate = hasNewTemplate || model.hasChatTemplate();
        PromptRecipe trained = of(key.path().replaceFirst("\\.prompts$", ""))
                .orElse(model.format())
                .prompts();
        if (trained instanceof PromptRecipe.Plain && hasTemplate && (hasNewTemplate || hasOnlyConversations())) {
            return node(USUAL_CHAT, key.path());
        }
        boolean lacksTemplate = trained instanceof PromptRecipe.Chat && !hasTemplate;
        return node(lacksTemplate ? new PromptRecipe.Plain() : trained, key.path());
    }

    /** Conversations always take the chat template, so a model that learns only from them stops being a plain one. */
    private boolean hasOnlyConversations() {
        YamlNode root = recipe.recipe();
        Stream<YamlNode> own = YamlPath.items(root, "phases").stream()
                .flatMap(phase -> YamlPath.child(phase, "task").stream())
                .filter(task -> YamlPath.child(task, "columns").isPresent());
        return CompletionLimits.hasEnvironment(root)
                || Stream.concat(YamlPath.child(root, "task").stream(), own).allMatch(InheritedFormat::isConversations);
    }

    /** TRL's pairs need no column of prompts, and its trainers ask for plain ones where the rows have them. */
    private static boolean isConversations(YamlNode task) {
        return YamlPath.at(task, "columns.messages").isPresent()
                || (YamlPath.text(task, "preprocessing.type").equals("trl")
                        && YamlPath.at(task, "columns.prompt").isEmpty());
    }

    /** Returns the models of an unresolved recipe whose {@code prompts} has no type, and so changes single keys. */
    List<String> partlyStated() {
        return recipe.names("models").stream()
                .map(name -> "models." + name)
                .filter(model -> recipe.node(model + "." + PROMPTS).orElse(null) instanceof YamlNode.Mapping keys
                        && Stream.of("type", ShortForms.ALONE).noneMatch(keys.values()::containsKey))
                .toList();
    }

    /** Replaces the defaults in the {@code prompts} of one of {@link #partlyStated}, once they are filled in. */
    void complete(String model) {
        String path = model + "." + PROMPTS;
        if (of(model).map(TrainedFormat::prompts).orElse(null) instanceof PromptRecipe.Chat chat
                && node(chat, path) instanceof YamlNode.Mapping trained
                && recipe.node(path).orElse(null) instanceof YamlNode.Mapping own) {
            if (own.values().get(VARIABLES) instanceof YamlNode.Mapping stated
                    && trained.values().get(VARIABLES) instanceof YamlNode.Mapping others) {
                others.values().forEach(stated.values()::putIfAbsent);
            }
            own.values()
                    .replaceAll((key, value) -> value.origin() == YamlNode.Origin.DEFAULT
                            ? trained.values().getOrDefault(key, value)
                            : value);
        }
    }

    private static YamlNode node(PromptRecipe prompts, String path) {
        String place = Term.AUTO_OF.of(path);
        return prompts.equals(USUAL_CHAT)
                ? new YamlNode.Scalar("chat", false, place)
                : YamlPath.child(new YamlParser(place, line -> place).parse(StoredPrompts.write(prompts)), PROMPTS)
                        .orElseThrow();
    }
}
