package org.waggle.executor.model.policy;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.stream.IntStream;
import org.waggle.common.data.BFloat16;
import org.waggle.common.data.Precision;
import org.waggle.executor.engine.WeightSource;

/**
 * Streams a flat weight vector in chunks to a policy that is loading.
 *
 * @param weights source of the values
 * @param size number of values
 * @param precision dtype to convert them to
 */
public record WeightPieces(InitialWeights weights, long size, Precision precision) implements WeightSource {
    private static final int PIECE = 1 << 22;
    private static final int SLICE = 1 << 17;

    @Override
    public void copyTo(Sink sink) {
        for (long from = 0; from < size; from += PIECE) {
            float[] values = weights.read(from, (int) Math.min(PIECE, size - from));
            long offset = from;
            IntStream.range(0, (values.length + SLICE - 1) / SLICE)
                    .parallel()
                    .map(slice -> slice * SLICE)
                    .forEach(first -> sink.fill(offset + first, slice(values, first)));
        }
    }

    private ByteBuffer slice(float[] values, int first) {
        int count = Math.min(SLICE, values.length - first);
        ByteBuffer bytes = ByteBuffer.allocate(count * precision.bytes()).order(ByteOrder.LITTLE_ENDIAN);
        switch (precision) {
            case FLOAT32 -> bytes.asFloatBuffer().put(values, first, count);
            case BFLOAT16 -> bytes.asShortBuffer().put(BFloat16.round(values, first, count));
        }
        return bytes;
    }
}
