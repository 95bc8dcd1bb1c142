package org.waggle.executor.model;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.model.lora.LoraTargets;
import org.waggle.executor.model.nf4.PackedTensor;
import org.waggle.executor.policy.ModelSpec;

/** Decides which of a model's layers are held in NF4. */
public final class QuantizedModels {
    private QuantizedModels() {}

    /**
     * Returns the spec with another quantization. NF4 applies to all linear layers but heads and routers, unless a
     * bitsandbytes checkpoint already determines the quantized layers.
     *
     * @throws RunException if NF4 is requested for a diffusion model
     */
    public static ModelSpec spec(ModelSpec spec, Quantization quantization) {
        if (quantization == Quantization.AUTO || quantization == spec.quantization()) {
            return spec;
        }
        ModelSpec changed = quantization == Quantization.NF4 ? maxQuantized(spec) : spec.withQuantized(Set.of());
        if (changed.quantization() != quantization) {
            throw RunException.input(
                    "Invalid quantization: nf4 (only language and reward models can be quantized, and %s generates %s; remove the setting)",
                    spec.name(), spec.mediaType());
        }
        return changed;
    }

    /** Returns the spec with every eligible layer in NF4. A spec that is already quantized is returned unchanged. */
    public static ModelSpec maxQuantized(ModelSpec spec) {
        if (spec.quantization() == Quantization.NF4) {
            return spec;
        }
        LoraTargets layers = LoraTargets.of(spec.shape());
        return spec.withQuantized(
                names(spec.modality().quantizable(), parameter -> !layers.isRouter(parameter.module())));
    }

    /**
     * Applies a quantization, as {@link #spec} does, to a model that was read from a folder. An adapter's own weights
     * are unchanged.
     */
    public static Model of(Model model, Quantization quantization) {
        ModelSpec spec = spec(model.spec(), quantization);
        if (spec.quantization() == model.spec().quantization()) {
            return model;
        }
        StoredWeights stored = (StoredWeights) model.base();
        Set<String> names =
                names(stored.parameters(), matching(spec.shape().layout().parameters(), spec::isQuantized));
        StoredWeights base = new StoredWeights(stored.hadoop(), stored.file(), stored.parameters(), names);
        return new Model(spec, model.weights().equals(stored) ? base : model.weights(), base, model.hints());
    }

    /**
     * Prepares a model for evaluation in Spark stages without dequantizing it. The stages hold trainable weights in
     * float32, so a quantized model becomes the frozen base of a new adapter whose update is zero.
     */
    public static Model forEvaluation(Model model, Storage storage) {
        if (model.spec().quantization() == Quantization.NONE || model.spec().adapter() instanceof Lora) {
            return model;
        }
        String folder =
                new Path(((StoredWeights) model.base()).file()).getParent().toString();
        return model.withAdapter(
                new Lora(1, 1, List.of("query-value")), ModelSource.resolve(storage, folder), new Seed(0));
    }

    /** Returns a model without an adapter, in which the layers that are stored in NF4 stay quantized. */
    static Model asStored(ModelSpec spec, StoredWeights weights, List<Warning> hints) {
        try (WeightFiles files = weights.open()) {
            Predicate<Parameter> isPacked = matching(
                    weights.parameters(),
                    parameter -> parameter.isLinear() && PackedTensor.isPacked(files, parameter.name()));
            StoredWeights base = new StoredWeights(
                    weights.hadoop(), weights.file(), weights.parameters(), names(weights.parameters(), isPacked));
            return new Model(selecting(spec, isPacked), base, base, hints);
        }
    }

    private static ModelSpec selecting(ModelSpec spec, Predicate<Parameter> isQuantized) {
        Set<String> names = names(spec.shape().layout().parameters(), isQuantized);
        return spec.withQuantized(names);
    }

    /**
     * Returns a predicate for the listed parameters that pass the test. It compares offsets, since a file may store the
     * parameters under other names.
     */
    private static Predicate<Parameter> matching(List<Parameter> parameters, Predicate<Parameter> test) {
        Set<Long> offsets =
                parameters.stream().filter(test).map(Parameter::offset).collect(Collectors.toSet());
        return parameter -> offsets.contains(parameter.offset());
    }

    private static Set<String> names(List<Parameter> parameters, Predicate<Parameter> test) {
        return parameters.stream().filter(test).map(Parameter::name).collect(Collectors.toSet());
    }
}
