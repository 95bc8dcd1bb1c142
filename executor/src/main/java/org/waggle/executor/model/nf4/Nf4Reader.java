package org.waggle.executor.model.nf4;

import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.engine.Nf4Matrix;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.policy.InitialWeights;

/**
 * Reads a matrix in NF4: as bitsandbytes saved it, or else by quantizing the stored values.
 *
 * @param files the open weights
 * @param parameter the matrix, under its stored name
 */
public record Nf4Reader(WeightFiles files, Parameter parameter) {
    /** Returns the whole matrix, [outputs, inputs]. */
    public Nf4Matrix matrix() {
        int outputs = parameter.isTransposed() ? 1 : 0;
        return filled(
                0,
                Nf4Matrix.allocate(
                        parameter.shape().get(outputs), parameter.shape().get(1 - outputs)));
    }

    /** As {@link WeightFiles#read}, with dequantized values in the parameter's own orientation. */
    public void read(long first, float[] target, int from, int to) {
        if (parameter.isTransposed()) {
            Nf4Matrix matrix = matrix();
            int inputs = matrix.columns();
            int outputs = matrix.rows();
            for (int at = from; at < to; at++) {
                target[at] = matrix.value(transposed(first + at - from, inputs, outputs));
            }
            return;
        }
        int block = Nf4Matrix.BLOCK;
        long begin = first / block * block;
        long end = Math.min(parameter.size(), (first + to - from + block - 1) / block * block);
        Nf4Matrix blocks = filled(begin, Nf4Matrix.allocate(1, Math.toIntExact(end - begin)));
        for (int at = from; at < to; at++) {
            target[at] = blocks.value(first - begin + at - from);
        }
    }

    private Nf4Matrix filled(long first, Nf4Matrix target) {
        if (PackedTensor.isPacked(files, parameter.name())) {
            new PackedTensor(files, parameter.name()).read(first, target);
        } else {
            InitialWeights values = parameter.isTransposed() ? byOutput() : this::stored;
            Nf4Quantizer.quantize((from, length) -> values.read(first + from, length), target);
        }
        return target;
    }

    /**
     * Returns a Conv1D's weight transposed to [outputs, inputs]. Transformers does so before quantizing, so that blocks
     * run along the inputs as in a linear layer.
     */
    private InitialWeights byOutput() {
        float[] all = stored(0, Math.toIntExact(parameter.size()));
        int inputs = parameter.shape().get(0);
        int outputs = parameter.shape().get(1);
        return (from, length) -> {
            float[] values = new float[length];
            for (int i = 0; i < length; i++) {
                values[i] = all[(int) transposed(from + i, outputs, inputs)];
            }
            return values;
        };
    }

    private float[] stored(long first, int length) {
        float[] values = new float[length];
        files.read(parameter.name(), first, values, 0, length);
        return values;
    }

    /** Maps a row-major index of a [rows, columns] matrix to that of the same value in its transpose. */
    private static long transposed(long index, int rows, int columns) {
        return index % columns * rows + index / columns;
    }
}
