package org.waggle.explore.network;

import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.waggle.common.architecture.Script;
import org.waggle.common.architecture.Weight;
import org.waggle.common.data.Seed;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.loaded.ModuleDefinition;
import org.waggle.executor.engine.loaded.TensorRows;
import org.waggle.executor.engine.loaded.TorchModule;

/** A TorchScript network of linear layers. It computes on one CPU thread, so its results depend on no setting. */
public record LinearLayers(ModuleDefinition definition) implements Serializable {
    private static final ComputeSettings ONE_THREAD = ComputeSettings.cpu(1, 1);

    /** A linear layer with a bias, which the script calls with {@code dense}. */
    public record Layer(String name, int inputs, int outputs) {}

    /**
     * Declares a network.
     *
     * @param script a file of {@code src/main/torchscript}
     * @param settings values that the script reads, by name; must not be empty
     */
    public static LinearLayers of(String script, List<Layer> layers, Map<String, Integer> settings) {
        List<Weight> weights = new ArrayList<>();
        for (Layer layer : layers) {
            weights.add(
                    new Weight(layer.name() + ".weight", List.of(layer.outputs(), layer.inputs()), Weight.Role.LINEAR));
            weights.add(new Weight(layer.name() + ".bias", List.of(layer.outputs()), Weight.Role.OTHER));
        }
        Map<String, List<Double>> numbers = new TreeMap<>();
        settings.forEach((key, value) -> numbers.put(key, List.of((double) value)));
        return new LinearLayers(new ModuleDefinition(Script.of(LinearLayers.class, script), weights, numbers));
    }

    /** Returns zero biases, and normal weights with the variance 1 / inputs. */
    public Trainable initial(Seed seed) {
        float[] values = new float[(int) definition.layout().size()];
        for (ParameterLayout.Parameter matrix : definition.layout().parameters()) {
            for (int i = 0; matrix.isMatrix() && i < matrix.size(); i++) {
                int index = (int) matrix.offset() + i;
                values[index] = (float)
                        (seed.at(index).normal() / Math.sqrt(matrix.shape().get(1)));
            }
        }
        return Trainable.of(values);
    }

    /** Loads weights; the caller closes the result. */
    public TorchModule open(float[] weights) {
        ByteBuffer bytes = ByteBuffer.allocate(Float.BYTES * weights.length).order(ByteOrder.LITTLE_ENDIAN);
        bytes.asFloatBuffer().put(weights);
        return TorchModule.open(definition, ONE_THREAD, sink -> sink.fill(0, bytes));
    }

    /**
     * Returns a loss's gradient with respect to the weights.
     *
     * @param loss maps the output to the loss's gradient with respect to it; both are [rows][values]
     */
    public float[] gradient(float[] weights, List<TensorRows> inputs, UnaryOperator<float[][]> loss) {
        try (TorchModule module = open(weights);
                TorchModule.Gradient gradient = module.gradient()) {
            gradient.add(inputs, loss);
            float[] values = new float[weights.length];
            gradient.sum().slice(0, values.length).get(values);
            return values;
        }
    }
}
