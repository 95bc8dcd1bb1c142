package org.waggle.executor.model.storage;

import java.util.Map;
import java.util.Optional;
import org.waggle.common.data.Precision;
import org.waggle.common.weights.FileRegion;
import org.waggle.executor.engine.FourBitMatrix;
import org.waggle.executor.engine.FrozenSource;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.WeightSource;
import org.waggle.executor.model.policy.InitialWeights;
import org.waggle.executor.model.policy.WeightPieces;

/** Adapts a model's base weights to the interface from which the engine loads a frozen model. */
public record FrozenWeights(InitialWeights weights) implements FrozenSource {

    @Override
    public Object identity() {
        return weights.identity();
    }

    @Override
    public WeightSource values(long from, long size, Precision precision) {
        return new WeightPieces((first, length) -> weights.read(from + first, length), size, precision);
    }

    @Override
    public Optional<FourBitMatrix> quantized(Parameter parameter) {
        return weights.quantized(parameter);
    }

    @Override
    public Map<Long, FileRegion> regions() {
        return weights.regions();
    }
}
