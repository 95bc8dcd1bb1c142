package org.waggle.common.recipe.resolve;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.yaml.RecipeSchema;
import org.waggle.common.recipe.yaml.RecordReader;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;

/** The keys of a phase at all depths, including those that its method and the defaults supply. */
public final class PhaseKeys {
    private final Map<String, String> values = new TreeMap<>();

    /**
     * Expands a copy of the phase.
     *
     * @param path its position in the recipe, for messages
     */
    public PhaseKeys(RecipeSchema schema, YamlNode phase, String path) {
        DefaultKeys defaults = new DefaultKeys(schema);
        add("", defaults.filled(PhaseRecipe.class, phase.copy(), path));
        defaults.undecided().forEach(key -> values.putIfAbsent(key.path().substring(path.length() + 1), "auto"));
    }

    private void add(String path, YamlNode node) {
        YamlNode shown = YamlPath.child(node, "type").orElse(node);
        values.put(path, shown instanceof YamlNode.Scalar scalar ? scalar.text() : "");
        if (node instanceof YamlNode.Mapping mapping) {
            mapping.values().forEach((key, value) -> add(RecordReader.below(path, key), value));
        }
    }

    boolean has(String path) {
        return values.containsKey(path);
    }

    /** Returns a scalar's text or a component's type; empty for anything else. */
    public String value(String path) {
        return values.getOrDefault(path, "");
    }

    /**
     * Finds a key at any depth below a component. For {@code objective.beta}, returns the phase's shortest key path
     * that starts with {@code objective.} and ends with {@code .beta}. A key without a dot must match exactly.
     */
    Optional<String> nearest(String key) {
        int dot = key.indexOf('.');
        if (dot < 0) {
            return Optional.of(key).filter(this::has);
        }
        return values.keySet().stream()
                .filter(path -> path.startsWith(key.substring(0, dot + 1)) && path.endsWith(key.substring(dot)))
                .min(Comparator.comparingInt(String::length));
    }
}
