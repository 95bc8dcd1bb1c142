package org.waggle.common.recipe;

import java.util.ArrayList;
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
        node.drawsFrom().stream()
                .filter(from -> !others.contains(from))
                .forEach(from ->
                        found.add(Conflict.invalid(key + ".draws-from", "%s (must be a subset of %s)", from, others)));
        List<String> phases = recipe.phases().stream().map(PhaseRecipe::name).toList();
        node.frozenIn().stream()
                .filter(phase -> !phases.contains(phase))
                .forEach(phase ->
                        found.add(Conflict.invalid(key + ".frozen-in", "%s (must be a subset of %s)", phase, phases)));
        node.optimizers().keySet().stream()
                .filter(phase -> !phases.contains(phase))
                .forEach(phase ->
                        found.add(Conflict.invalid(key + ".optimizers", "%s (must be a subset of %s)", phase, phases)));
        recipe.phases().forEach(phase -> found.addAll(phase.contradictions(key, node)));
        return found;
    }
}
