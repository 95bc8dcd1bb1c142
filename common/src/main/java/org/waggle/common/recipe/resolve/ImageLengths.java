package org.waggle.common.recipe.resolve;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.yaml.RecordReader;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;

/**
 * Raises the default length limit of a recipe's datasets if one has images. A single photo can take more tokens than
 * the default for text allows, and other tasks may query the rollouts of that one.
 */
final class ImageLengths {
    private static final String KEY = "max-tokens";
    private static final String COLUMNS = "columns";
    private static final String TOKENS = "4096";

    private ImageLengths() {}

    /**
     * Changes a recipe, or a part of one, whose defaults and columns have been filled in.
     *
     * @param data reads datasets as the recipe's models need them
     */
    static void adjust(YamlNode root, String path, ResolutionContext context, ResolutionContext data) {
        Map<String, YamlNode.Mapping> tasks = new TreeMap<>();
        collect(root, path, tasks);
        if (tasks.values().stream().allMatch(task -> defaultLimit(task).isEmpty())
                || tasks.values().stream().noneMatch(task -> hasImages(task, data))) {
            return;
        }
        tasks.forEach((name, task) -> defaultLimit(task).ifPresent(limit -> {
            task.values().put(KEY, new YamlNode.Scalar(TOKENS, false, limit.place()));
            context.decided(RecordReader.below(name, KEY), TOKENS, "the default with images");
        }));
    }

    private static Optional<YamlNode> defaultLimit(YamlNode.Mapping task) {
        return YamlPath.child(task, KEY).filter(limit -> limit.place().equals(Term.DEFAULT_OF.of(KEY)));
    }

    private static boolean hasImages(YamlNode.Mapping task, ResolutionContext data) {
        return task.values().get(COLUMNS) instanceof YamlNode.Mapping roles
                && (roles.values().containsKey("prompt_images") || data.hasImageParts(scalars(task), scalars(roles)));
    }

    private static Map<String, String> scalars(YamlNode.Mapping mapping) {
        Map<String, String> texts = new TreeMap<>();
        mapping.values().forEach((key, value) -> {
            if (value instanceof YamlNode.Scalar scalar) {
                texts.put(key, scalar.text());
            }
        });
        return texts;
    }

    private static void collect(YamlNode node, String path, Map<String, YamlNode.Mapping> tasks) {
        if (node instanceof YamlNode.Items list) {
            for (int i = 0; i < list.items().size(); i++) {
                collect(list.items().get(i), "%s[%d]".formatted(path, i), tasks);
            }
        } else if (node instanceof YamlNode.Mapping mapping) {
            if (mapping.values().containsKey(COLUMNS)) {
                tasks.put(path, mapping);
            }
            mapping.values().forEach((key, value) -> collect(value, RecordReader.below(path, key), tasks));
        }
    }
}
