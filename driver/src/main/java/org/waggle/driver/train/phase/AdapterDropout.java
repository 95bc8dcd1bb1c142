package org.waggle.driver.train.phase;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.waggle.common.data.Seed;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.executor.engine.Dropout;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.policy.ModelSpec;

/**
 * Decides where the adapter of a node's model has dropout: in the gradient passes of a text model's supervised phases.
 * In RL it would make the trained policy differ from the one that sampled.
 */
public record AdapterDropout(Recipe recipe, ModelSpec model) {
    /** Returns the dropout of an update of a phase, given the update's seed. */
    public Dropout in(PhaseRecipe phase, Seed seed) {
        return phase instanceof TextPhase && model.shape() instanceof TextShape
                ? new Dropout((float) rate(), seed)
                : Dropout.NONE;
    }

    /** Returns a note for each way in which training leaves out dropout that the nodes' adapters have. */
    public static List<String> notes(Recipe recipe, List<Model> nodes) {
        return nodes.stream()
                .flatMap(node -> new AdapterDropout(recipe, node.spec()).note().stream())
                .distinct()
                .toList();
    }

    private Optional<String> note() {
        double stored = model.adapter().dropout();
        if (stored == 0) {
            return Optional.empty();
        }
        if (!(model.shape() instanceof TextShape)) {
            return Optional.of("LoRA dropout is off, as always for a diffusion model");
        }
        List<PhaseRecipe> phases =
                recipe.phases().stream().filter(PhaseRecipe::trains).toList();
        if (rate() == 0 && phases.stream().anyMatch(TextPhase.class::isInstance)) {
            return Optional.of(
                    "LoRA dropout is off; the adapter's own rate is %s, and the model's adapter.dropout would apply it"
                            .formatted(stored));
        }
        return phases.stream().allMatch(TextPhase.class::isInstance)
                ? Optional.empty()
                : Optional.of("LoRA dropout is off in RL, so that the policy that is trained is the one that sampled");
    }

    private double rate() {
        return Objects.requireNonNull(recipe.model(recipe.node(model.name()).model()))
                .adapter()
                .dropout();
    }
}
