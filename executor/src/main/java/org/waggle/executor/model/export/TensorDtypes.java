package org.waggle.executor.model.export;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.waggle.common.weights.Dtype;
import org.waggle.common.weights.TensorSpec;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.StackedTensors;
import org.waggle.executor.model.fourbit.PackedTensor;
import org.waggle.executor.model.policy.InitialWeights;
import org.waggle.executor.model.storage.StoredWeights;

/**
 * The dtypes of a weight file.
 *
 * @param main the dtype that the configuration declares, used for every parameter not in {@code byName}
 * @param byName dtypes of individual parameters
 */
record TensorDtypes(Dtype main, Map<String, Dtype> byName) {
    static TensorDtypes all(Dtype dtype) {
        return new TensorDtypes(dtype, Map.of());
    }

    /** Reads the stored dtypes, as they were before any quantization. The main one is that of the largest tensor. */
    static TensorDtypes of(List<Parameter> parameters, InitialWeights weights) {
        if (!(weights instanceof StoredWeights stored)) {
            return all(Dtype.F32);
        }
        // A file may spell the names differently.
        Map<Long, String> names = parameters.stream().collect(Collectors.toMap(Parameter::offset, Parameter::name));
        Map<String, Dtype> byName = new HashMap<>();
        try (WeightFiles files = stored.open()) {
            stored.parameters()
                    .forEach(parameter -> byName.put(
                            names.get(parameter.offset()),
                            PackedTensor.spec(files, parameter.name()).dtype()));
        }
        Dtype main = parameters.stream()
                .filter(parameter -> byName.containsKey(parameter.name()))
                .max(Comparator.comparingLong(Parameter::size))
                .map(parameter -> byName.get(parameter.name()))
                .orElse(Dtype.F32);
        return new TensorDtypes(main, byName);
    }

    TensorSpec tensor(Parameter parameter) {
        return StoredWeights.tensor(parameter, byName.getOrDefault(parameter.name(), main));
    }

    List<TensorSpec> tensors(List<Parameter> parameters) {
        return StackedTensors.of(parameters, this::tensor);
    }

    /** Returns PyTorch's name of the main dtype. */
    String name() {
        return switch (main) {
            case BF16 -> "bfloat16";
            case F16 -> "float16";
            default -> "float32";
        };
    }
}
