package org.waggle.executor.model.storage;

import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.waggle.common.architecture.Weight;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.weights.Dtype;
import org.waggle.common.weights.FloatBytes;
import org.waggle.common.weights.TensorSpec;
import org.waggle.common.weights.WeightFiles;
import org.waggle.common.weights.WeightFilesWriter;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.UnusedProjections;
import org.waggle.executor.model.fourbit.FourBitReader;
import org.waggle.executor.model.fourbit.PackedTensor;
import org.waggle.executor.model.policy.InitialWeights;

/**
 * The tensors of a model besides its text model, such as a vision encoder or a layer for multi-token prediction. They
 * are never trained. Copying them byte for byte makes each checkpoint and export a complete model. Those that are
 * quantized are written in float32.
 */
public final class FrozenTensors {
    /** The empty set of frozen tensors, as for a text-only model. */
    public static final FrozenTensors NONE = new FrozenTensors(List.of(), writer -> {});

    private final List<TensorSpec> tensors;
    private final Consumer<WeightFilesWriter> copy;

    private FrozenTensors(List<TensorSpec> tensors, Consumer<WeightFilesWriter> copy) {
        this.tensors = tensors;
        this.copy = copy;
    }

    /**
     * Returns the non-text tensors that are stored with a model's base weights. Reads no file unless the model may have
     * some.
     */
    public static FrozenTensors of(ModelShape shape, InitialWeights base) {
        if (!mayBeBeside(shape.layout().parameters()) || !(base instanceof StoredWeights stored)) {
            return NONE;
        }
        try (WeightFiles files = stored.open()) {
            // The widest types come first, so that every tensor is aligned.
            List<TensorSpec> tensors = PackedTensor.names(files).stream()
                    .filter(beside(stored.parameters()))
                    .map(name -> isQuantized(files, name)
                            ? new TensorSpec(
                                    name,
                                    Dtype.F32,
                                    PackedTensor.spec(files, name).shape())
                            : files.storedSpec(name))
                    .sorted(Comparator.comparingInt(tensor -> -tensor.dtype().bytes()))
                    .toList();
            return new FrozenTensors(tensors, writer -> copy(stored, tensors, writer));
        }
    }

    /** Whether the file of a model with these parameters may have frozen tensors. */
    static boolean mayBeBeside(List<Parameter> parameters) {
        return MultimodalNames.isMultimodal(parameters) || hasPredictionLayer(parameters);
    }

    /** Selects the names of the frozen tensors in the file of a model for which there {@link #mayBeBeside} some. */
    static Predicate<String> beside(List<Parameter> parameters) {
        if (!hasPredictionLayer(parameters)) {
            return new UnusedProjections(parameters).or(MultimodalNames::isFrozen);
        }
        int last = parameters.stream()
                .flatMap(parameter -> AdapterLayout.layer(parameter.module()).stream())
                .reduce(0, Math::max);
        return name -> name.startsWith("model.layers." + (last + 1) + ".");
    }

    /** Models of DeepSeek-V3's design, such as GLM's, store their multi-token prediction as one more layer. */
    private static boolean hasPredictionLayer(List<Parameter> parameters) {
        return parameters.stream().anyMatch(parameter -> parameter.role() == Weight.Role.ROUTING_BIAS);
    }

    /** Returns all tensors of a weight file: the given parameters, followed by the frozen tensors. */
    public List<TensorSpec> after(List<TensorSpec> parameters) {
        return Stream.concat(parameters.stream(), tensors.stream()).toList();
    }

    /** Writes the bytes of the frozen tensors. Call this after writing the parameters. */
    public void copyTo(WeightFilesWriter writer) {
        copy.accept(writer);
    }

    private static void copy(StoredWeights source, List<TensorSpec> tensors, WeightFilesWriter writer) {
        try (WeightFiles files = source.open()) {
            for (TensorSpec tensor : tensors) {
                if (isQuantized(files, tensor.name())) {
                    writer.write(FloatBytes.of(dequantized(files, tensor)));
                } else {
                    files.copy(tensor.name(), writer);
                }
            }
        }
    }

    private static boolean isQuantized(WeightFiles files, String tensor) {
        return PackedTensor.isPacked(files, tensor) || files.isFp8(tensor);
    }

    private static float[] dequantized(WeightFiles files, TensorSpec tensor) {
        List<Integer> shape =
                LongStream.of(tensor.shape()).mapToObj(Math::toIntExact).toList();
        Parameter matrix = new Parameter(tensor.name(), shape, 0, Weight.Role.LINEAR);
        float[] values = new float[Math.toIntExact(matrix.size())];
        if (files.isFp8(tensor.name())) {
            files.read(tensor.name(), 0, values, 0, values.length);
        } else {
            new FourBitReader(files, matrix, Quantization.NONE).read(0, values, 0, values.length);
        }
        return values;
    }
}
