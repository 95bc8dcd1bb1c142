package org.waggle.executor.model.policy;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.RunException;
import org.waggle.common.weights.FileRegion;
import org.waggle.executor.engine.FourBitMatrix;
import org.waggle.executor.engine.FrozenSource;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.WeightSource;

/** The source of a model's initial weights, which executors read shard by shard. */
@FunctionalInterface
public interface InitialWeights extends FrozenSource, Serializable {
    /**
     * Reads a range of the model's flat weight vector.
     *
     * @param from index of the first value
     * @param length number of values
     */
    float[] read(long from, int length);

    /**
     * Returns a parameter in 4 bits if {@link ModelSpec#isQuantized}; {@link #read} then gives its dequantized values.
     */
    @Override
    default Optional<FourBitMatrix> quantized(Parameter parameter) {
        return Optional.empty();
    }

    /** Returns a key that identifies these weights. Two sources have equal keys only if they hold the same weights. */
    @Override
    default Object identity() {
        return this;
    }

    @Override
    default WeightSource values(long from, long size, Precision precision) {
        return new WeightPieces((first, length) -> read(from + first, length), size, precision);
    }

    @Override
    default Map<Long, FileRegion> regions() {
        return Map.of();
    }

    /**
     * Returns other parameters that are stored in the same files, such as a vision tower's, as a flat vector.
     *
     * @param spellings gives the names that a parameter may be stored under
     * @throws RunException if one is missing or has another shape
     */
    default InitialWeights beside(List<Parameter> others, Function<String, List<String>> spellings) {
        throw RunException.input("Cannot load the vision tower: the model's weights are not read from a folder");
    }
}
