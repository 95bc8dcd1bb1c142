package org.waggle.executor.model.policy;

import java.util.List;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Objective;
import org.waggle.executor.engine.TextShape;

/**
 * The value head that a model needs for the phases that train it.
 *
 * @param values outputs per token; 0 for no head
 * @param hasBias whether a bias is added to them
 */
public record ValueHead(int values, boolean hasBias) {
    /** Returns the value head that the objectives of the named model's phases require. */
    public static ValueHead of(String model, Recipe recipe) {
        List<Objective> objectives = recipe.phases().stream()
                .filter(phase -> phase.model().equals(model))
                .map(PhaseRecipe::objective)
                .filter(Objective::trainsValueHead)
                .toList();
        return new ValueHead(
                objectives.stream().mapToInt(Objective::values).max().orElse(0),
                objectives.stream().anyMatch(Objective::valueBias));
    }

    TextShape addedTo(TextShape shape) {
        return hasBias ? shape.withValues(values).withValueBias() : shape.withValues(values);
    }
}
