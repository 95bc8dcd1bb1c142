package org.waggle.common.recipe;

import java.util.ArrayList;
import java.util.List;
import org.waggle.common.data.Records;

/** Finds the conflicts between a phase's reference and the rest of a recipe. */
record ReferenceContradictions(Recipe recipe, PhaseRecipe phase) {
    /** Returns one message for each conflict. */
    List<String> find() {
        ReferenceRecipe reference = phase.reference();
        String key = "phases.%s.reference".formatted(phase.name());
        if (reference instanceof ReferenceRecipe.Model other
                ? other.model().isBlank()
                : phase.divergence().isPresent()) {
            return List.of(
                    "Missing value: teacher of phase %s (name it with --teacher-model, teacher_model in Python, or reference: {type: model, model: NAME})"
                            .formatted(phase.name()));
        }
        List<String> found = new ArrayList<>();
        if (reference instanceof ReferenceRecipe.Model other && recipe.models().containsKey(other.model())) {
            found.add(Conflict.invalid(
                    key + ".model", "%s (must be a Hub id, a folder or a run, not a name from models)", other.model()));
        }
        ModelRecipe trained = recipe.model(phase.model());
        if (reference instanceof ReferenceRecipe.Base
                && trained != null
                && trained.adapter() instanceof AdapterRecipe.None) {
            found.add(Conflict.invalid(key, "base (must have a model with an adapter)"));
        }
        boolean isUsed = phase.usesReference();
        if (isUsed == reference instanceof ReferenceRecipe.None) {
            found.add(Conflict.invalid(
                    key,
                    "%s (must %s: the %s %s a reference policy)",
                    Records.kebab(reference.getClass().getSimpleName()),
                    isUsed ? "not be none" : "be none",
                    isUsed && !phase.objective().usesReference() ? "advantage" : "objective",
                    isUsed ? "needs" : "doesn't use"));
        }
        return found;
    }
}
