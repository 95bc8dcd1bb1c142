package org.waggle.driver.spark.state;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.nio.ShortBuffer;
import org.waggle.common.data.BFloat16;
import org.waggle.executor.engine.optimizer.ShardLoops;

/**
 * Encodes vectors as a length and little-endian values. They pass through one chunk that stays in the CPU's cache, so a
 * shard is never copied as a whole. Float arrays that are read come from the {@link ArrayPool}.
 */
final class FloatStreams {

    private static final int CHUNK = 1 << 15;

    private FloatStreams() {}

    /** Copies the values {@code [from, from + count)} of a vector to or from the start of a chunk. */
    @FunctionalInterface
    interface Copy {
        void apply(ByteBuffer chunk, int from, int count);
    }

    static void write(DataOutput output, FloatBuffer values) throws IOException {
        write(
                output,
                values.limit(),
                Float.BYTES,
                (chunk, from, count) -> chunk.asFloatBuffer().put(0, values, from, count));
    }

    static void write(DataOutput output, int length, int valueBytes, Copy copy) throws IOException {
        ByteBuffer chunk = chunk(length, valueBytes);
        output.writeInt(length);
        for (int from = 0; from < length; from += CHUNK) {
            int count = Math.min(CHUNK, length - from);
            copy.apply(chunk, from, count);
            output.write(chunk.array(), chunk.arrayOffset(), count * valueBytes);
        }
    }

    /** Writes the nearest bfloat16 of each value, ties to even. */
    static void writeRounded(DataOutput output, FloatBuffer values) throws IOException {
        write(
                output,
                values.limit(),
                Short.BYTES,
                (chunk, from, count) -> ShardLoops.fastest().round(values.slice(from, count), chunk));
    }

    static float[] read(DataInput input) throws IOException {
        float[] values = ArrayPool.floats(input.readInt());
        read(
                input,
                values.length,
                Float.BYTES,
                (chunk, from, count) -> chunk.asFloatBuffer().get(values, from, count));
        return values;
    }

    private static void read(DataInput input, int length, int valueBytes, Copy copy) throws IOException {
        ByteBuffer chunk = chunk(length, valueBytes);
        for (int from = 0; from < length; from += CHUNK) {
            int count = Math.min(CHUNK, length - from);
            input.readFully(chunk.array(), chunk.arrayOffset(), count * valueBytes);
            copy.apply(chunk, from, count);
        }
    }

    /** Reads bfloat16 values and widens them. */
    static float[] readRounded(DataInput input) throws IOException {
        float[] values = ArrayPool.floats(input.readInt());
        read(input, values.length, Short.BYTES, (chunk, from, count) -> widen(chunk, values, from, count));
        return values;
    }

    /** Converts the first bfloat16 values of a chunk. */
    static void widen(ByteBuffer chunk, float[] values, int from, int count) {
        ShortBuffer bits = chunk.asShortBuffer();
        for (int i = 0; i < count; i++) {
            values[from + i] = BFloat16.widen(bits.get(i));
        }
    }

    /** Reads bfloat16 values as they are. */
    static byte[] readBits(DataInput input) throws IOException {
        byte[] bits = new byte[input.readInt() * Short.BYTES];
        read(
                input,
                bits.length / Short.BYTES,
                Short.BYTES,
                (chunk, from, count) -> chunk.get(0, bits, from * Short.BYTES, count * Short.BYTES));
        return bits;
    }

    private static ByteBuffer chunk(int length, int valueBytes) {
        return ByteBuffer.allocate(Math.min(length, CHUNK) * valueBytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
