package org.waggle.driver.spark.state;

import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.waggle.common.data.Precision;
import org.waggle.executor.engine.DeviceValues;
import org.waggle.executor.engine.WeightSource;
import org.waggle.executor.engine.optimizer.ShardLoops;

/** One shard of a node's flat weight vector, in compute precision. */
public sealed interface WeightShard extends Serializable {
    /** Number of values passed to a sink per call. Each call is one copy to a GPU. */
    int PIECE = 1 << 20;

    /** Returns the shard's partition index, counted over all nodes. */
    int index();

    /** Returns the index of the first value in the node's flat vector. */
    long offset();

    /** Number of values. */
    int length();

    /** The weights as float32, [length]; not to be changed. */
    float[] values();

    /** Returns the numeric precision of the weights. */
    Precision precision();

    /** Returns a shard with this shard's values that shares no array with the training state. */
    WeightShard copy();

    /**
     * Writes a range of the weights, little-endian and in compute precision.
     *
     * @param target a buffer on the heap, which receives {@code count} values at its position, which is not advanced
     */
    void copyTo(ByteBuffer target, int from, int count);

    /**
     * Passes a range of the weights to a reader, little-endian and in compute precision. The buffer is valid only
     * during the call.
     */
    default void read(int from, int count, Consumer<ByteBuffer> reader) {
        byte[] scratch = ArrayPool.bytes(
                Math.min(length(), Math.max(count, PIECE)) * precision().bytes());
        ByteBuffer bytes = ByteBuffer.wrap(scratch, 0, count * precision().bytes());
        copyTo(bytes, from, count);
        reader.accept(bytes);
        ArrayPool.release(scratch);
    }

    /** Returns a new shard with (1 - share) this + share other, in this shard's precision. */
    default WeightShard mixedWith(WeightShard other, float share) {
        float[] mixed = values().clone();
        float[] added = other.values();
        for (int i = 0; i < mixed.length; i++) {
            mixed[i] += share * (added[i] - mixed[i]);
        }
        return of(precision(), index(), offset(), mixed);
    }

    /** Passes all weights to the sink. Uses all CPU cores, because the lanes that share the weights are waiting. */
    default void giveTo(WeightSource.Sink sink) {
        IntStream.range(0, (length() + PIECE - 1) / PIECE)
                .parallel()
                .map(piece -> piece * PIECE)
                .forEach(from ->
                        read(from, Math.min(PIECE, length() - from), bytes -> sink.fill(offset() + from, bytes)));
    }

    /**
     * Creates a shard that takes ownership of the array.
     *
     * @param values weights, rounded to nearest if the precision is lower than float32
     */
    static WeightShard of(Precision precision, int index, long offset, float[] values) {
        return switch (precision) {
            case FLOAT32 -> new Full(index, offset, values);
            case BFLOAT16 -> Half.of(index, offset, values);
        };
    }

    /**
     * A shard that shares the array of the master weights, whatever the precision.
     *
     * @param master not to be changed as long as the shard is used
     */
    static WeightShard view(Precision precision, int index, long offset, float[] master) {
        return switch (precision) {
            case FLOAT32 -> new Full(index, offset, master);
            case BFLOAT16 -> new Rounding(index, offset, master);
        };
    }

    /**
     * A shard whose master weights are in device memory. A policy loads them with an on-device copy, while other
     * readers get a copy in host memory.
     *
     * @param master float32 weights, [length]
     */
    record OnDevice(Precision precision, int index, long offset, DeviceValues master) implements WeightShard {
        @Override
        public int length() {
            return master.length();
        }

        @Override
        public float[] values() {
            return copy().values();
        }

        @Override
        public void copyTo(ByteBuffer target, int from, int count) {
            copy().copyTo(target, from, count);
        }

        @Override
        public WeightShard copy() {
            return WeightShard.of(precision, index, offset, master.copy());
        }

        @Override
        public void giveTo(WeightSource.Sink sink) {
            if (!sink.copy(offset, master)) {
                copy().giveTo(sink);
            }
        }
    }

    /** A shard in float32. */
    record Full(int index, long offset, float[] values) implements WeightShard {
        @Override
        public int length() {
            return values.length;
        }

        @Override
        public Precision precision() {
            return Precision.FLOAT32;
        }

        @Override
        public void copyTo(ByteBuffer target, int from, int count) {
            target.order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().put(0, values, from, count);
        }

        @Override
        public WeightShard copy() {
            return new Full(index, offset, values.clone());
        }

        private Object writeReplace() {
            return ShardCodec.WEIGHTS.proxy(this);
        }
    }

    /** A shard that holds its values as it transfers them. */
    sealed interface InBytes extends WeightShard {
        /** Returns the values, little-endian and in compute precision. */
        byte[] bytes();

        @Override
        default int length() {
            return bytes().length / precision().bytes();
        }

        @Override
        default float[] values() {
            float[] values = new float[length()];
            ByteBuffer source = ByteBuffer.wrap(bytes()).order(ByteOrder.LITTLE_ENDIAN);
            if (precision() == Precision.FLOAT32) {
                source.asFloatBuffer().get(values);
            } else {
                FloatStreams.widen(source, values, 0, values.length);
            }
            return values;
        }

        @Override
        default void copyTo(ByteBuffer target, int from, int count) {
            int width = precision().bytes();
            target.put(target.position(), bytes(), from * width, count * width);
        }

        @Override
        default void read(int from, int count, Consumer<ByteBuffer> reader) {
            int width = precision().bytes();
            reader.accept(ByteBuffer.wrap(bytes()).slice(from * width, count * width));
        }
    }

    /**
     * A shard in bfloat16.
     *
     * @param bytes the values, little-endian, [2 · length]
     */
    record Half(int index, long offset, byte[] bytes) implements InBytes {
        static Half of(int index, long offset, float[] values) {
            byte[] bytes = ArrayPool.bytes(values.length * Short.BYTES);
            ShardLoops.fastest().round(FloatBuffer.wrap(values), ByteBuffer.wrap(bytes));
            return new Half(index, offset, bytes);
        }

        @Override
        public Precision precision() {
            return Precision.BFLOAT16;
        }

        @Override
        public WeightShard copy() {
            return new Half(index, offset, bytes.clone());
        }

        private Object writeReplace() {
            return ShardCodec.WEIGHTS.proxy(this);
        }
    }

    /**
     * A shard that was fetched from another executor into an array of the {@link ArrayPool}. Giving it to a sink
     * returns that array, and so must be its last use.
     *
     * @param bytes the values, little-endian
     */
    record Fetched(Precision precision, int index, long offset, byte[] bytes) implements InBytes {
        @Override
        public void giveTo(WeightSource.Sink sink) {
            InBytes.super.giveTo(sink);
            ArrayPool.release(bytes);
        }

        @Override
        public WeightShard copy() {
            return WeightShard.of(precision, index, offset, values());
        }
    }

    /**
     * A bfloat16 view that rounds the master weights on every read.
     *
     * @param master float32 weights, [length]
     */
    record Rounding(int index, long offset, float[] master) implements WeightShard {
        @Override
        public int length() {
            return master.length;
        }

        @Override
        public Precision precision() {
            return Precision.BFLOAT16;
        }

        @Override
        public float[] values() {
            return copy().values();
        }

        @Override
        public void copyTo(ByteBuffer target, int from, int count) {
            ShardLoops.fastest().round(FloatBuffer.wrap(master).slice(from, count), target);
        }

        @Override
        public WeightShard copy() {
            return WeightShard.of(Precision.BFLOAT16, index, offset, master);
        }

        /** Serializes the rounded values, which take half the bytes. */
        private Object writeReplace() {
            return ShardCodec.WEIGHTS.proxy(this);
        }
    }
}
