package org.waggle.executor.reward.judge;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.RecipeWriter;
import org.waggle.common.recipe.RewardRecipe;
import org.waggle.common.spi.Reward;
import org.waggle.common.storage.Storage;
import org.waggle.executor.model.Model;

/**
 * A model that a recipe loads for scoring.
 *
 * @param key path of the reward in the recipe
 * @param reward the reward that calls it
 * @param model how it is opened
 */
public record LoadedModel(String key, ModelJudge reward, JudgeModel model) {
    /** Returns those of a recipe's rewards, phases, nodes and evaluators, however deeply they are wrapped. */
    public static List<LoadedModel> of(Recipe recipe) {
        List<LoadedModel> found = new ArrayList<>();
        collect("rewards", recipe.rewards(), found);
        recipe.phases().forEach(phase -> collect("phases.%s.rewards".formatted(phase.name()), phase.rewards(), found));
        recipe.nodes().forEach((name, node) -> collect("nodes.%s.rewards".formatted(name), node.rewards(), found));
        collect("evaluators", recipe.evaluators(), found);
        return found;
    }

    /** Returns those of some rewards. */
    public static List<LoadedModel> of(RewardRecipe recipe) {
        return of(recipe.rewards());
    }

    /** Returns those of some rewards by name. */
    public static List<LoadedModel> of(Map<String, Reward> rewards) {
        List<LoadedModel> found = new ArrayList<>();
        collect("rewards", rewards, found);
        return found;
    }

    /** Returns the rewards with absolute paths to their models, since executors have another working directory. */
    public static RewardRecipe qualified(RewardRecipe recipe, Storage storage) {
        Map<String, Reward> rewards = recipe.channels();
        rewards.replaceAll((name, reward) -> reward.asking(model -> {
            Path folder = storage.qualified(model);
            return storage.exists(folder) ? folder.toString() : model;
        }));
        return new RewardRecipe(rewards, recipe.composer());
    }

    /**
     * Reads the model without its weights, and validates the reward's settings against it.
     *
     * @throws RunException that names the reward, if the model is missing or unsupported or the settings don't fit
     */
    public Model validated(Storage storage) {
        try {
            Model read = model.read(storage).model();
            reward.validate(read.spec());
            return read;
        } catch (RunException e) {
            throw e.withSuffix(" (%s)".formatted(key));
        }
    }

    /** Components are records, so this also sees into a plugin's wrappers. */
    private static void collect(String key, Object value, List<LoadedModel> found) {
        if (value instanceof ModelJudge reward) {
            reward.asked().ifPresent(model -> found.add(new LoadedModel(key, reward, model)));
        }
        if (value instanceof Map<?, ?> map) {
            map.forEach((name, entry) -> collect(key + "." + name, entry, found));
        } else if (value instanceof List<?> list) {
            IntStream.range(0, list.size()).forEach(index -> collect(key + "[" + index + "]", list.get(index), found));
        } else if (value instanceof Record component) {
            collect(key, RecipeWriter.settings(component), found);
        }
    }
}
