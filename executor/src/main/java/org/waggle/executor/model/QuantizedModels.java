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
import org.waggle.common.warning.WarningKind;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.model.fourbit.PackedTensor;
import org.waggle.executor.model.lora.LoraTargets;
import org.waggle.executor.model.policy.InitialWeights;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.QuantizedLayers;
import org.waggle.executor.model.storage.AbsentWeights;
import org.waggle.executor.model.storage.StoredTensors;
import org.waggle.executor.model.storage.StoredWeights;

/** Decides which of a model's layers are held in 4 bits, and in which format. */
public final class QuantizedModels {
    private QuantizedModels() {}

    /**
     * Returns the spec with another quantization. A format applies to all linear layers but heads and routers, unless a
     * 4-bit checkpoint already determines the quantized layers.
     *
     * @throws RunException if a format is requested for a diffusion model, or MXFP4 for one that is not stored in it
     */
    public static ModelSpec spec(ModelSpec spec, Quantization quantization) {
        if (quantization == Quantization.AUTO || quantization == spec.quantization()) {
            return spec;
        }
        if (quantization == Quantization.MXFP4) {
            throw RunException.input(
                    "Invalid quantization: mxfp4 (%s is not stored in it; use nf4 or fp4)", spec.name());
        }
        ModelSpec changed = spec.withQuantized(new QuantizedLayers(
                quantization,
                quantization.isFourBit() ? maxQuantized(spec).quantized().names() : Set.of()));
        if (changed.quantization() != quantization) {
            throw RunException.input(
                    "Invalid quantization: %s (only language and reward models can be quantized, and %s generates %s; remove the setting)",
                    quantization.key(), spec.name(), spec.mediaType());
        }
        return changed;
    }

    /** Returns the spec with every eligible layer in NF4. A spec that is already quantized is returned unchanged. */
    public static ModelSpec maxQuantized(ModelSpec spec) {
        if (spec.quantization().isFourBit()) {
            return spec;
        }
        LoraTargets layers = LoraTargets.of(spec.shape());
        return spec.withQuantized(layers(
                Quantization.NF4, spec.modality().quantizable(), parameter -> !layers.isRouter(parameter.module())));
    }

    /**
     * Applies a quantization, as {@link #spec} does, to a model that was read from a folder. An adapter's own weights
     * are unchanged. As in transformers, a 4-bit checkpoint keeps its own format, here with a warning.
     */
    public static Model of(Model model, Quantization quantization) {
        ModelSpec spec = spec(model.spec(), quantization);
        if (spec.quantization() == model.spec().quantization()) {
            return model;
        }
        Quantization packed = quantization.isFourBit() ? packedFormat(model.base()) : Quantization.NONE;
        if (packed.isFourBit() && packed != quantization) {
            return withWarning(of(model, packed), quantization);
        }
        if (model.base() instanceof AbsentWeights) {
            return new Model(spec, model.weights(), model.base(), model.hints());
        }
        StoredWeights stored = (StoredWeights) model.base();
        QuantizedLayers layers = layers(
                quantization,
                stored.parameters(),
                matching(spec.shape().layout().parameters(), spec::isQuantized));
        StoredWeights base = new StoredWeights(stored.hadoop(), stored.file(), stored.parameters(), layers);
        return new Model(spec, model.weights().equals(stored) ? base : model.weights(), base, model.hints());
    }

    private static Model withWarning(Model model, Quantization wanted) {
        Warning ignored = WarningKind.SETTING_WITHOUT_EFFECT.of(
                "quantization %s has no effect: %s is stored in %s (remove the setting, or use the unquantized model)"
                        .formatted(
                                wanted.key(), model.spec().name(), model.spec().quantization()));
        return model.withHints(List.of(ignored));
    }

    private static Quantization packedFormat(InitialWeights base) {
        if (base instanceof AbsentWeights absent) {
            return absent.packed();
        }
        StoredWeights weights = (StoredWeights) base;
        try (WeightFiles files = weights.open()) {
            return packedFormat(files, weights.parameters());
        }
    }

    /** Returns the 4-bit format that the linear layers are stored in, or NONE. */
    private static Quantization packedFormat(WeightFiles files, List<Parameter> parameters) {
        return parameters.stream()
                .filter(Parameter::isLinear)
                .flatMap(parameter -> PackedTensor.format(files, parameter.name()).stream())
                .findFirst()
                .orElse(Quantization.NONE);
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

    /** Returns a model without an adapter, in which the layers that are stored in 4 bits stay quantized. */
    static Model asStored(ModelSpec spec, StoredWeights weights, List<Warning> hints) {
        try (WeightFiles files = weights.open()) {
            List<Parameter> stored = weights.parameters();
            StoredWeights base =
                    new StoredWeights(weights.hadoop(), weights.file(), stored, packed(files, stored, stored));
            return new Model(
                    spec.withQuantized(
                            packed(files, stored, spec.shape().layout().parameters())),
                    base,
                    base,
                    hints);
        }
    }

    /** As {@link #asStored}, for weights of which there is at most the index. */
    static Model withoutWeights(ModelSpec spec, Storage storage, Path file) {
        ModelSpec listed = spec;
        if (WeightFiles.exist(storage, file)) {
            try (WeightFiles index = WeightFiles.open(storage, file)) {
                List<Parameter> parameters = spec.shape().layout().parameters();
                List<Parameter> stored =
                        StoredTensors.of(PackedTensor.names(index), spec.text()).renamed(parameters);
                listed = spec.withQuantized(packed(index, stored, parameters));
            }
        }
        AbsentWeights weights = new AbsentWeights(file.toString(), listed.quantization());
        return new Model(listed, weights, weights);
    }

    /** Returns the {@code stored} layers that the files hold in 4 bits, under their names in {@code named}. */
    private static QuantizedLayers packed(WeightFiles files, List<Parameter> stored, List<Parameter> named) {
        return layers(
                packedFormat(files, stored),
                named,
                matching(stored, parameter -> parameter.isLinear() && PackedTensor.isPacked(files, parameter.name())));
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

    private static QuantizedLayers layers(Quantization format, List<Parameter> parameters, Predicate<Parameter> test) {
        return new QuantizedLayers(
                format, parameters.stream().filter(test).map(Parameter::name).collect(Collectors.toSet()));
    }
}
