package org.waggle.executor.model.storage;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.hadoop.fs.Path;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.checkpoint.StoredRun;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.common.weights.Dtype;
import org.waggle.common.weights.FileRegion;
import org.waggle.common.weights.TensorSpec;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.engine.FourBitMatrix;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.StackedTensors;
import org.waggle.executor.model.fourbit.FourBitReader;
import org.waggle.executor.model.fourbit.PackedTensor;
import org.waggle.executor.model.policy.InitialWeights;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.QuantizedLayers;
import org.waggle.executor.model.tower.TowerTensors;

/**
 * Weights in a model or adapter folder. Each shard reads its own values, widened to float32, through a 1 MiB buffer.
 *
 * @param hadoop Hadoop's settings
 * @param file the path to pass to {@link WeightFiles#open}
 * @param parameters the file's parameters, in the order of the flat vector
 * @param quantized the linear layers that are used in 4 bits, by their stored names, however they are stored
 */
public record StoredWeights(
        SerializableStorage hadoop, String file, List<Parameter> parameters, QuantizedLayers quantized)
        implements InitialWeights {
    public StoredWeights {
        parameters = List.copyOf(parameters);
    }

    /** Creates weights without quantized layers. */
    public StoredWeights(SerializableStorage hadoop, String file, List<Parameter> parameters) {
        this(hadoop, file, parameters, QuantizedLayers.NONE);
    }

    /** Returns the name of the file that holds a model's trainable weights. */
    public static String file(ModelSpec spec) {
        return spec.adapter() instanceof Lora ? WeightFiles.ADAPTER : spec.weightsFile();
    }

    /** Returns float32 tensors for the parameters, in the same order, so that weight shards can be written in turn. */
    public static List<TensorSpec> tensors(List<Parameter> parameters) {
        return StackedTensors.of(parameters, parameter -> tensor(parameter, Dtype.F32));
    }

    /** Returns the tensor that stores a parameter in a dtype. */
    public static TensorSpec tensor(Parameter parameter, Dtype dtype) {
        long[] shape = parameter.shape().stream().mapToLong(Integer::longValue).toArray();
        return new TensorSpec(parameter.name(), dtype, shape);
    }

    /** Returns the trainable weights in a model's folder, including those of its critic. */
    public static InitialWeights of(SerializableStorage hadoop, Path folder, ModelSpec spec) {
        StoredWeights model = new StoredWeights(hadoop, new Path(folder, file(spec)).toString(), spec.published());
        return spec.critic().isEmpty() ? model : model.with(critic(hadoop, folder, spec));
    }

    /** Returns the value head's weights in a model's folder. A head that was stored without a bias gets bias 0. */
    public static StoredWeights critic(SerializableStorage hadoop, Path folder, ModelSpec spec) {
        Storage storage = hadoop.open();
        Path file = StoredRun.critic(storage, folder);
        try (WeightFiles files = WeightFiles.open(storage, file)) {
            List<Parameter> stored = spec.critic().stream()
                    .filter(parameter -> parameter.isMatrix() || files.has(parameter.name()))
                    .toList();
            return new StoredWeights(hadoop, file.toString(), stored);
        }
    }

    /** Combines these weights with others that fill another part of the same flat vector. */
    public InitialWeights with(StoredWeights others) {
        return (from, length) -> {
            float[] values = read(from, length);
            others.fill(from, values);
            return values;
        };
    }

    @Override
    public float[] read(long from, int length) {
        float[] values = new float[length];
        fill(from, values);
        return values;
    }

    @Override
    public Optional<FourBitMatrix> quantized(Parameter parameter) {
        return parameters.stream()
                .filter(stored -> stored.offset() == parameter.offset() && quantized.contains(stored))
                .findFirst()
                .map(stored -> {
                    try (WeightFiles files = open()) {
                        return new FourBitReader(files, stored, quantized.format()).matrix();
                    }
                });
    }

    @Override
    public Object identity() {
        try (WeightFiles files = open()) {
            return List.of(files.versions(), quantized);
        }
    }

    @Override
    public Map<Long, FileRegion> regions() {
        Map<Long, FileRegion> regions = new HashMap<>();
        try (WeightFiles files = open()) {
            // Memory plans take a model to be mapped if any of its weights is.
            if (parameters.stream().map(Parameter::name).anyMatch(files::isFp8)) {
                return regions;
            }
            parameters.stream()
                    .filter(parameter ->
                            !quantized.contains(parameter) && !PackedTensor.isPacked(files, parameter.name()))
                    .forEach(parameter -> files.region(parameter.name())
                            .ifPresent(region -> regions.put(parameter.offset(), region)));
        }
        return regions;
    }

    @Override
    public InitialWeights beside(List<Parameter> others, Function<String, List<String>> spellings) {
        try (WeightFiles files = open()) {
            return new StoredWeights(hadoop, file, new TowerTensors(files, file, spellings).renamed(others));
        }
    }

    /** Opens the files, which the caller closes. */
    public WeightFiles open() {
        return WeightFiles.open(hadoop.open(), SnapshotPaths.localized(new Path(file)));
    }

    private void fill(long from, float[] values) {
        int length = values.length;
        if (parameters.stream().noneMatch(parameter -> overlaps(parameter, from, length))) {
            return;
        }
        try (WeightFiles files = open()) {
            for (Parameter parameter : parameters) {
                long begin = Math.max(from, parameter.offset());
                long end = Math.min(from + length, parameter.offset() + parameter.size());
                if (begin < end) {
                    long first = begin - parameter.offset();
                    if (quantized.contains(parameter) || PackedTensor.isPacked(files, parameter.name())) {
                        new FourBitReader(files, parameter, quantized.format())
                                .read(first, values, (int) (begin - from), (int) (end - from));
                    } else if (parameter.role() == Role.ROUTING_BIAS) {
                        float[] all = centered(files, parameter);
                        System.arraycopy(all, (int) first, values, (int) (begin - from), (int) (end - begin));
                    } else {
                        files.read(parameter.name(), first, values, (int) (begin - from), (int) (end - from));
                    }
                }
            }
        }
    }

    /** Subtracts the median. That is one of the values, so reading a checkpoint again changes no bit. */
    private static float[] centered(WeightFiles files, Parameter vector) {
        float[] values = new float[Math.toIntExact(vector.size())];
        files.read(vector.name(), 0, values, 0, values.length);
        float[] sorted = values.clone();
        Arrays.sort(sorted);
        for (int i = 0; i < values.length; i++) {
            values[i] -= sorted[sorted.length / 2];
        }
        return values;
    }

    private static boolean overlaps(Parameter parameter, long from, int length) {
        return parameter.offset() < from + length && from < parameter.offset() + parameter.size();
    }
}
