package org.waggle.executor.model.fourbit;

import org.waggle.common.recipe.Quantization;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.engine.FourBitMatrix;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.model.policy.InitialWeights;

/**
 * Reads a matrix in 4 bits: as it is stored in such a format, or else by quantizing the stored values.
 *
 * @param files the open weights
 * @param parameter the matrix, under its stored name
 * @param format what an unquantized matrix is rounded to
 */
public record FourBitReader(WeightFiles files, Parameter parameter, Quantization format) {
    /** Takes the format of the file instead, if the matrix is stored in 4 bits. */
    public FourBitReader {
        format = PackedTensor.format(files, parameter.name()).orElse(format);
    }

    /** Returns the whole matrix, [outputs, inputs]. */
    public FourBitMatrix matrix() {
        int outputs = parameter.isTransposed() ? 1 : 0;
        return filled(
                0,
                FourBitMatrix.allocate(
                        format,
                        parameter.shape().get(outputs),
                        parameter.shape().get(1 - outputs)));
    }

    /** As {@link WeightFiles#read}, with dequantized values in the parameter's own orientation. */
    public void read(long first, float[] target, int from, int to) {
        if (parameter.isTransposed()) {
            FourBitMatrix matrix = matrix();
            int inputs = matrix.columns();
            int outputs = matrix.rows();
            for (int at = from; at < to; at++) {
                target[at] = matrix.value(transposed(first + at - from, inputs, outputs));
            }
            return;
        }
        int block = FourBitMatrix.BLOCK;
        long begin = first / block * block;
        long end = Math.min(parameter.size(), (first + to - from + block - 1) / block * block);
        FourBitMatrix blocks = filled(begin, FourBitMatrix.allocate(format, 1, Math.toIntExact(end - begin)));
        for (int at = from; at < to; at++) {
            target[at] = blocks.value(first - begin + at - from);
        }
    }

    private FourBitMatrix filled(long first, FourBitMatrix target) {
        if (format == Quantization.MXFP4) {
            Mxfp4Tensor.of(files, parameter.name()).orElseThrow().read(first, target);
        } else if (PackedTensor.isPacked(files, parameter.name())) {
            new PackedTensor(files, parameter.name()).read(first, target);
        } else {
            InitialWeights values = parameter.isTransposed() ? byOutput() : this::stored;
            FourBitQuantizer.quantize((from, length) -> values.read(first + from, length), target);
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
