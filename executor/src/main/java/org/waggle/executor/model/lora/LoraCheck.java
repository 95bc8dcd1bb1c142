package org.waggle.executor.model.lora;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.SavedModules;
import org.waggle.executor.engine.TextShape;

/** Checks that an adapter's targets, layers and fully trained modules fit a model. */
public record LoraCheck(ModelShape shape, Lora lora) {
    /**
     * Returns the message of the first error.
     *
     * @param prefix precedes the name of the adapter's key in the message
     */
    public Optional<String> findError(String prefix) {
        return LoraTargets.of(shape)
                .findError(prefix + "targets", lora.targets())
                .or(() -> layerError(prefix + "layers"))
                .or(() -> savedError(prefix + "modules-to-save"));
    }

    /** Returns the warnings about the adapter. */
    public List<Warning> hints() {
        List<String> skipped =
                lora.modulesToSave().stream().filter(name -> !hasModule(name)).toList();
        Optional<Warning> unknown = Optional.of(WarningKind.UNKNOWN_LORA_TARGETS.of(
                        "the model has no modules named %s, so modules-to-save skips them".formatted(skipped)))
                .filter(any -> !skipped.isEmpty());
        return Stream.concat(LoraTargets.of(shape).hint(lora.targets()).stream(), unknown.stream())
                .toList();
    }

    /** Returns whether a name of {@code modules-to-save} selects anything. */
    public boolean hasModule(String name) {
        return shape.headModules().contains(name)
                || shape.layout().parameters().stream()
                        .anyMatch(parameter -> SavedModules.selects(name, parameter.name()));
    }

    private Optional<String> layerError(String key) {
        List<Integer> adapted = AdapterLayout.of(shape, lora.withLayers(List.of())).targets().stream()
                .flatMap(target -> AdapterLayout.layer(target.base().module()).stream())
                .distinct()
                .toList();
        return lora.layers().stream()
                .filter(layer -> !adapted.contains(layer))
                .findFirst()
                .map(layer -> "Invalid %s: %d (must be a layer that has a target: %s)".formatted(key, layer, adapted));
    }

    private Optional<String> savedError(String key) {
        if (!lora.modulesToSave().isEmpty() && !(shape instanceof TextShape)) {
            return Optional.of(
                    "Invalid %s: %s (must be empty for a diffusion model)".formatted(key, lora.modulesToSave()));
        }
        return new SavedModules(shape, lora)
                .copied().stream()
                        .filter(Parameter::isLinear)
                        .findFirst()
                        .map(parameter ->
                                ("Invalid %s: it selects the linear layer %s (must name embeddings, the LM head or"
                                                + " norms; make that layer a target, or train without LoRA and freeze the rest)")
                                        .formatted(key, parameter.module()));
    }
}
