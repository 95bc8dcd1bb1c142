package org.waggle.executor.model.export;

import java.nio.FloatBuffer;
import java.util.List;
import java.util.Objects;
import org.waggle.common.weights.Narrowing;
import org.waggle.common.weights.TensorSpec;
import org.waggle.common.weights.WeightFilesWriter;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.model.policy.InitialWeights;

/**
 * Reads a flat vector from start to end. It reads ahead, because each read opens the files and parses their headers.
 */
final class WeightStream {
    /** Number of weights converted to the export dtype at once; small enough to stay in the CPU cache. */
    static final int BLOCK = 1 << 16;

    private static final int READ_AHEAD = 1 << 22;

    private final InitialWeights weights;
    private final long size;
    private FloatBuffer buffer = FloatBuffer.allocate(0);
    private long read;

    WeightStream(InitialWeights weights, List<Parameter> parameters) {
        this.weights = weights;
        this.size = parameters.stream().mapToLong(Parameter::size).sum();
    }

    /** Reads only one parameter of a flat vector. */
    static WeightStream of(InitialWeights weights, Parameter parameter) {
        return new WeightStream((from, length) -> weights.read(parameter.offset() + from, length), List.of(parameter));
    }

    /** Passes over the next {@code count} values. */
    void skip(long count) {
        int buffered = (int) Math.min(count, buffer.remaining());
        buffer.position(buffer.position() + buffered);
        read += count - buffered;
    }

    /** Returns the next {@code count} values of the flat weight vector. */
    float[] next(long count) {
        Objects.checkFromIndexSize(read - buffer.remaining(), count, size);
        float[] values = new float[Math.toIntExact(count)];
        for (int filled = 0; filled < values.length; ) {
            if (!buffer.hasRemaining()) {
                buffer = FloatBuffer.wrap(weights.read(read, (int) Math.min(READ_AHEAD, size - read)));
                read += buffer.remaining();
            }
            int length = Math.min(buffer.remaining(), values.length - filled);
            buffer.get(values, filled, length);
            filled += length;
        }
        return values;
    }

    /** Writes the next values as a tensor. */
    void copy(TensorSpec tensor, WeightFilesWriter writer) {
        for (long left = tensor.bytes() / tensor.dtype().bytes(); left > 0; left -= BLOCK) {
            writer.write(Narrowing.bytes(tensor, next(Math.min(BLOCK, left))));
        }
    }
}
