package org.waggle.common.recipe.resolve;

import org.waggle.common.data.Records;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.yaml.RecipeSchema;
import org.waggle.common.recipe.yaml.RecordReader;
import org.waggle.common.recipe.yaml.YamlNode;

/** Cuts a recipe down to some of its keys, so that they can be read without its models, rewards and phases. */
public final class RecipeParts {
    private RecipeParts() {}

    /** Returns whether a YAML node is a whole or partial recipe, rather than a single component. */
    static boolean isRecipe(YamlNode node) {
        return node instanceof YamlNode.Mapping mapping
                && !mapping.values().containsKey("type")
                && Records.components(Recipe.class).keySet().stream().anyMatch(mapping.values()::containsKey);
    }

    /**
     * Returns whether the root is a recipe fragment with this key. A map with {@code type} is a component, even if it
     * has the key.
     */
    public static boolean isPart(YamlNode root, String key) {
        return root instanceof YamlNode.Mapping mapping
                && mapping.values().containsKey(key)
                && !mapping.values().containsKey("type");
    }

    /**
     * Removes from a node, at every level, the keys that the record {@code part} does not have.
     *
     * @throws org.waggle.common.failure.RunException if a key is also unknown to the record {@code whole}
     */
    static void retain(Class<?> part, Class<?> whole, YamlNode node, String path) {
        if (part == whole || !(node instanceof YamlNode.Mapping mapping)) {
            return;
        }
        RecordReader.requireKnown(whole, mapping, path);
        mapping.values().keySet().retainAll(Records.components(part).keySet());
        mapping.values()
                .forEach((name, value) ->
                        retain(type(part, name), type(whole, name), value, RecordReader.below(path, name)));
    }

    private static Class<?> type(Class<?> record, String key) {
        return RecipeSchema.key(record, key).component().getType();
    }
}
