package org.waggle.executor.model.selftest;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.waggle.common.data.BFloat16;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Seed;
import org.waggle.executor.engine.FourBitMatrix;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.WeightSource;
import org.waggle.executor.model.policy.InitialWeights;
import org.waggle.executor.model.policy.QuantizedLayers;
import org.waggle.executor.model.policy.WeightPieces;

/**
 * Fixed random weights for the self-test, large enough that every layer affects the logits. Unquantized values are
 * exactly representable in bfloat16, so float32 and bfloat16 test the same model.
 */
final class TinyWeights implements InitialWeights {
    private static final long serialVersionUID = 1L;

    private final float[] values;
    private final QuantizedLayers quantized;

    /** Generates the weights; those of the quantized layers get random codes. */
    TinyWeights(List<Parameter> parameters, QuantizedLayers quantized) {
        this.quantized = quantized;
        this.values =
                new float[(int) parameters.stream().mapToLong(Parameter::size).sum()];
        for (Parameter parameter : parameters) {
            float[] own = quantized(parameter)
                    .map(matrix -> dequantized(parameter, matrix))
                    .orElseGet(() -> plain(parameter));
            System.arraycopy(own, 0, values, (int) parameter.offset(), own.length);
        }
    }

    @Override
    public float[] read(long from, int length) {
        return Arrays.copyOfRange(values, (int) from, (int) from + length);
    }

    @Override
    public Optional<FourBitMatrix> quantized(Parameter parameter) {
        if (!quantized.contains(parameter)) {
            return Optional.empty();
        }
        int outputs = parameter.isTransposed() ? 1 : 0;
        FourBitMatrix matrix = FourBitMatrix.allocate(
                quantized.format(),
                parameter.shape().get(outputs),
                parameter.shape().get(1 - outputs));
        Seed seed = new Seed(0).at(parameter.name());
        IntStream.range(0, matrix.codes().length)
                .forEach(i -> matrix.codes()[i] = (byte) seed.at(i).bits());
        IntStream.range(0, matrix.scales().length)
                .forEach(i -> matrix.scales()[i] =
                        (float) (0.1 + 0.1 * seed.at("scale").at(i).uniform()));
        return Optional.of(matrix);
    }

    /** Returns all values, dequantized. */
    WeightSource source(Precision precision) {
        return new WeightPieces(this, values.length, precision);
    }

    private static float[] dequantized(Parameter parameter, FourBitMatrix matrix) {
        float[] own = new float[(int) parameter.size()];
        for (int i = 0; i < own.length; i++) {
            own[parameter.isTransposed() ? (i % matrix.columns()) * matrix.rows() + i / matrix.columns() : i] =
                    matrix.value(i);
        }
        return own;
    }

    private static float[] plain(Parameter parameter) {
        Seed seed = new Seed(0).at(parameter.name());
        boolean isNorm = !parameter.isMatrix() && parameter.name().endsWith("weight");
        float[] own = new float[(int) parameter.size()];
        IntStream.range(0, own.length)
                .forEach(i ->
                        own[i] = (float) ((isNorm ? 1 : 0) + 0.3 * (seed.at(i).uniform() - 0.5)));
        short[] rounded = BFloat16.round(own, 0, own.length);
        IntStream.range(0, own.length).forEach(i -> own[i] = BFloat16.widen(rounded[i]));
        return own;
    }
}
