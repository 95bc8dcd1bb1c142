package org.waggle.driver.run.memory.estimate;

import ai.djl.pytorch.engine.PtNDManager;
import java.util.Map;
import java.util.Optional;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.weights.FileRegion;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.DeviceValues;
import org.waggle.executor.engine.FlatVector;
import org.waggle.executor.engine.FourBitMatrix;
import org.waggle.executor.engine.FrozenSource;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.WeightSource;
import org.waggle.executor.engine.runtime.TorchRuntime;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.WeightPieces;

/** Weights that are copied from a vector on the GPU, which costs nothing where the emulator computes no values. */
record ZeroWeights(ModelSpec spec, DeviceValues.Name zeros) implements FrozenSource {
    private static final int PIECE = 1 << 26;

    /** Opens a model as training does: frozen under an adapter, else as one trainable vector. */
    static OpenPolicy open(ModelSpec spec, ComputeSettings settings) {
        DeviceValues.Name name = new DeviceValues.Name(DeviceValues.newOwner(), 0);
        try (PtNDManager manager = TorchRuntime.instance().manager(settings.device())) {
            DeviceValues.known(name, () -> new FlatVector(manager, 1, Precision.FLOAT32, PIECE))
                    .zero();
            return new ZeroWeights(spec, name).open(settings);
        } finally {
            DeviceValues.forget(name.owner(), vector -> {});
        }
    }

    private OpenPolicy open(ComputeSettings settings) {
        if (!(spec.adapter() instanceof Lora lora)) {
            return OpenPolicy.of(spec, settings, values(0, spec.parameters(), settings.precision()));
        }
        try (OpenPolicy base = OpenPolicy.frozen(spec, settings, this)) {
            return base.adapted(
                    spec,
                    lora,
                    new WeightPieces((from, length) -> new float[length], spec.parameters(), Precision.FLOAT32));
        }
    }

    @Override
    public Object identity() {
        return zeros;
    }

    @Override
    public WeightSource values(long from, long size, Precision precision) {
        return sink -> {
            for (long offset = 0; offset < size; offset += PIECE) {
                sink.copy(offset, new DeviceValues(zeros, 0, (int) Math.min(PIECE, size - offset)));
            }
        };
    }

    @Override
    public Optional<FourBitMatrix> quantized(Parameter parameter) {
        return Optional.of(parameter).filter(spec::isQuantized).map(matrix -> {
            int rows = matrix.shape().get(matrix.isTransposed() ? 1 : 0);
            return FourBitMatrix.allocate(spec.quantization(), rows, (int) (matrix.size() / rows));
        });
    }

    @Override
    public Map<Long, FileRegion> regions() {
        return Map.of();
    }
}
