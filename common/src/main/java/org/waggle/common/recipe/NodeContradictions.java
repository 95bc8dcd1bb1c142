package org.waggle.common.recipe;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Validates a recipe's nodes against the rest of the recipe. */
record NodeContradictions(Recipe recipe) {
    /** Returns one message for each conflict. */
    List<String> find() {
        List<String> found = new ArrayList<>();
        recipe.nodes().forEach((name, node) -> found.addAll(find(name, node)));
        if (recipe.scheduled() instanceof ScheduledRecipe.Series
                && recipe.nodes().size() > 1) {
            found.add(Conflict.invalid(
                    "scheduled", "series (must be none for a recipe of several nodes: a series promotes one model)"));
        }
        recipe.phases().stream()
                .filter(phase -> phase.sampling().isEmpty())
                .filter(phase -> recipe.allNodes().values().stream().noneMatch(node -> node.trains(phase)))
                .forEach(phase -> found.add(
                        Conflict.invalid("phases." + phase.name(), "every node is frozen in it (one must train)")));
        return found;
    }

    private List<String> find(String name, NodeRecipe node) {
        String key = "nodes." + name;
        List<String> found = new ArrayList<>();
        if (!recipe.models().containsKey(node.model())) {
            found.add(Conflict.invalid(
                    key + ".model",
                    "%s (must be one of %s)",
                    node.model(),
                    recipe.models().keySet()));
        }
        Set<String> others = new TreeSet<>(recipe.nodes().keySet());
        others.remove(name);
        found.addAll(outside(key + ".draws-from", node.drawsFrom(), others));
        List<String> phases = recipe.phases().stream().map(PhaseRecipe::name).toList();
        found.addAll(outside(key + ".frozen-in", node.frozenIn(), phases));
        found.addAll(outside(key + ".optimizers", node.optimizers().keySet(), phases));
        recipe.phases().forEach(phase -> found.addAll(phase.contradictions(key, node)));
        return found;
    }

    private static List<String> outside(String key, Collection<String> names, Collection<String> known) {
        return names.stream()
                .filter(name -> !known.contains(name))
                .map(name -> Conflict.invalid(key, "%s (must be a subset of %s)", name, known))
                .toList();
    }
}
