package org.waggle.common.recipe.resolve;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;

/**
 * Fills in the keys that nodes inherit from the recipe, before strict parsing. A recipe that omits {@code nodes} and
 * {@code exchange} has one node, which shares nothing.
 */
record NodeInheritance(YamlNode.Mapping recipe) {
    private static final String NODES = "nodes";
    private static final String OPTIMIZERS = "optimizers";

    /** Fills in the tree if its root is a map; the reader rejects any other root. */
    static void fill(YamlNode root) {
        if (root instanceof YamlNode.Mapping recipe) {
            new NodeInheritance(recipe).fill();
        }
    }

    private void fill() {
        valueOrDefault(recipe, "exchange", new YamlNode.Scalar("none", false, recipe.place()));
        valueOrDefault(recipe, NODES, new YamlNode.Mapping(new LinkedHashMap<>(), recipe.place()));
        if (recipe.values().get(NODES) instanceof YamlNode.Mapping nodes) {
            int index = 0;
            for (Map.Entry<String, YamlNode> node : new TreeMap<>(nodes.values()).entrySet()) {
                YamlNode explicit = node.getValue().missing()
                        ? new YamlNode.Mapping(
                                new LinkedHashMap<>(), node.getValue().place())
                        : node.getValue();
                nodes.values().put(node.getKey(), explicit);
                fill(explicit, index++);
            }
        }
    }

    private void fill(YamlNode explicit, int index) {
        if (explicit instanceof YamlNode.Mapping node) {
            inherit(recipe, node, "task");
            inherit(recipe, node, "rewards");
            valueOrDefault(node, "frozen-in", new YamlNode.Items(List.of(), node.place()));
            valueOrDefault(node, "draws-from", new YamlNode.Items(List.of(), node.place()));
            seed(node, index);
            phases().stream().findFirst().ifPresent(phase -> inherit(phase, node, "model"));
            optimizers(node);
        }
    }

    private void seed(YamlNode.Mapping node, int index) {
        if (recipe.values().get("seed") instanceof YamlNode.Scalar seed
                && seed.text().matches("-?\\d{1,18}")) {
            valueOrDefault(
                    node, "seed", new YamlNode.Scalar("" + (Long.parseLong(seed.text()) + index), false, seed.place()));
        }
    }

    private void optimizers(YamlNode.Mapping node) {
        valueOrDefault(node, OPTIMIZERS, new YamlNode.Mapping(new LinkedHashMap<>(), node.place()));
        if (!(node.values().get(OPTIMIZERS) instanceof YamlNode.Mapping explicit)) {
            return;
        }
        for (YamlNode.Mapping phase : phases()) {
            if (phase.values().get("name") instanceof YamlNode.Scalar name
                    && phase.values().get("optimizer") instanceof YamlNode.Mapping optimizer) {
                merge(
                        optimizer,
                        valueOrDefault(
                                explicit, name.text(), new YamlNode.Mapping(new LinkedHashMap<>(), optimizer.place())));
            }
        }
    }

    private static void merge(YamlNode.Mapping from, YamlNode to) {
        if (to instanceof YamlNode.Mapping mapping) {
            from.values().forEach((key, value) -> {
                YamlNode explicit = valueOrDefault(mapping, key, value);
                if (value instanceof YamlNode.Mapping below && !explicit.equals(value)) {
                    merge(below, explicit);
                }
            });
        }
    }

    private List<YamlNode.Mapping> phases() {
        return YamlPath.items(recipe, "phases").stream()
                .filter(YamlNode.Mapping.class::isInstance)
                .map(YamlNode.Mapping.class::cast)
                .toList();
    }

    private static void inherit(YamlNode.Mapping from, YamlNode.Mapping node, String key) {
        YamlNode value = from.values().get(key);
        if (value != null) {
            valueOrDefault(node, key, value);
        }
    }

    private static YamlNode valueOrDefault(YamlNode.Mapping node, String key, YamlNode value) {
        YamlNode explicit = node.values().get(key);
        if (explicit == null || explicit.missing()) {
            node.values().put(key, value);
            return value;
        }
        return explicit;
    }
}
