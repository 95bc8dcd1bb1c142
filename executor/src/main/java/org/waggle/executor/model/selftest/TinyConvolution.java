package org.waggle.executor.model.selftest;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.architecture.Script;
import org.waggle.common.architecture.Weight;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Seed;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.loaded.ModuleDefinition;
import org.waggle.executor.engine.loaded.TensorRows;
import org.waggle.executor.engine.loaded.TorchModule;
import org.waggle.executor.model.policy.QuantizedLayers;

/** The output and the gradient of a small convolutional network on a device. On a GPU it needs cuDNN. */
record TinyConvolution(float[] output, float[] gradient) {
    static final String NAME = "convolutional network";
    private static final int SIZE = 8;

    static TinyConvolution on(OptionalInt gpu, Precision precision) {
        ModuleDefinition network = new ModuleDefinition(
                Script.of(TinyConvolution.class, "/torchscript/self_test.py"),
                Stream.of("first.weight", "second.weight")
                        .map(name -> new Weight(name, List.of(SIZE, SIZE, 3, 3), Weight.Role.OTHER))
                        .toList(),
                Map.of("groups", List.of(2.0)));
        ComputeSettings settings = new ComputeSettings(gpu, 1, 1, 1, Activations.KEPT, precision);
        List<TensorRows> inputs = List.of(new TensorRows(featureMap(0), SIZE, SIZE, SIZE));
        try (TorchModule module = TorchModule.open(
                        network,
                        settings,
                        new TinyWeights(network.layout().parameters(), QuantizedLayers.NONE).source(precision));
                TorchModule.Gradient sum = module.gradient()) {
            sum.add(inputs, output -> featureMap(1));
            float[] gradient = new float[(int) network.layout().size()];
            sum.sum().slice(0, gradient.length).get(gradient);
            return new TinyConvolution(module.infer(inputs)[0], gradient);
        }
    }

    /** Returns the relative errors against float32 on the CPU. */
    Map<Stage, Double> errors() {
        TinyConvolution expected = on(OptionalInt.empty(), Precision.FLOAT32);
        return new EnumMap<>(Map.of(
                Stage.FORWARD,
                Errors.relative(output, expected.output),
                Stage.BACKWARD,
                Errors.relative(gradient, expected.gradient)));
    }

    private static float[][] featureMap(int seed) {
        float[] values = new float[SIZE * SIZE * SIZE];
        IntStream.range(0, values.length)
                .forEach(i -> values[i] = (float) new Seed(seed).at(i).uniform() - 0.5f);
        return new float[][] {values};
    }
}
