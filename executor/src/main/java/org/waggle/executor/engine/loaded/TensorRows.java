package org.waggle.executor.engine.loaded;

import ai.djl.ndarray.types.DataType;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.nio.FloatBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.waggle.executor.engine.runtime.Tensors;

/**
 * A float32 tensor [rows, shape...] on the Java heap.
 *
 * @param rows at least one, each with as many values as the shape has, in row-major order
 * @param shape extents of one row; none for a scalar
 */
public record TensorRows(float[][] rows, int... shape) {
    PtNDArray toTensor(PtNDManager scope) {
        long[] extents = LongStream.concat(
                        LongStream.of(rows.length), IntStream.of(shape).asLongStream())
                .toArray();
        PtNDArray tensor = Tensors.empty(scope, DataType.FLOAT32, extents);
        FloatBuffer values = Tensors.floats(tensor);
        for (float[] row : rows) {
            if (row.length * rows.length != values.capacity()) {
                throw new IllegalArgumentException("Invalid row: %d values (must have the shape %s)"
                        .formatted(row.length, Arrays.toString(shape)));
            }
            values.put(row);
        }
        return tensor;
    }

    /** Copies a contiguous float32 tensor on the CPU, [rows][values]. */
    static float[][] of(PtNDArray tensor) {
        FloatBuffer values = Tensors.floats(tensor);
        int count = (int) tensor.getShape().get(0);
        float[][] rows = new float[count][values.remaining() / count];
        for (float[] row : rows) {
            values.get(row);
        }
        return rows;
    }
}
