package org.waggle.common.recipe.yaml;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.common.failure.Secrets;

/** Flattens a recipe into dotted keys, such as {@code phases.grpo.steps}, and their values. Omits possible secrets. */
public final class RecipeKeys {
    private final SortedMap<String, String> keys = new TreeMap<>();

    private RecipeKeys() {}

    /**
     * Returns the flattened recipe. List items are keyed by name, or else by zero-based index. A list of scalars is a
     * single value.
     *
     * @param source name of the file, for messages
     * @throws org.waggle.common.failure.RunException if it isn't YAML
     */
    public static SortedMap<String, String> of(String source, String yamlText) {
        RecipeKeys found = new RecipeKeys();
        found.add("", new YamlParser(source, line -> source + " line " + line).parse(yamlText));
        found.keys.remove(RecipeWriter.FORMAT_KEY);
        return found.keys;
    }

    private void add(String path, YamlNode node) {
        List<String> steps = YamlPath.children(node);
        if (node instanceof YamlNode.Scalar || steps.isEmpty() || isPlain(node)) {
            keys.put(path, Secrets.redact(YamlText.shown(RecipeSecrets.redact(path, node))));
            return;
        }
        for (String step : steps) {
            String below = RecordReader.below(path, step.replaceAll("[\\[\\]]", ""));
            if (!RecipeSecrets.isSecret(below)) {
                YamlPath.child(node, step).ifPresent(child -> add(below, child));
            }
        }
    }

    private static boolean isPlain(YamlNode node) {
        return node instanceof YamlNode.Items list && list.items().stream().allMatch(YamlNode.Scalar.class::isInstance);
    }
}
