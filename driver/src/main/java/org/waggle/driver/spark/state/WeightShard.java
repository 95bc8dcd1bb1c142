package org.waggle.driver.spark.state;

import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.stream.IntStream;
import org.waggle.common.data.BFloat16;
import org.waggle.common.data.Precision;
import org.waggle.executor.engine.DeviceValues;
import org.waggle.executor.engine.WeightSource;

/** One shard of a node's flat weight vector, in compute precision. */
public sealed interface WeightShard extends Serializable {
    /** Number of values passed to a sink per call. */
    int PIECE = 1 << 17;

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

    /** Returns a shard with this shard's values that shares no array with the master weights. */
    WeightShard copy();

    /**
     * Writes a range of the weights, little-endian and in compute precision.
     *
     * @param target receives {@code count} values at its position, which is not advanced
     */
    void copyTo(ByteBuffer target, int from, int count);

    /**
     * Passes all weights to the sink in small chunks. Uses all CPU cores, because the lanes that share the weights are
     * waiting for them.
     */
    default void giveTo(WeightSource.Sink sink) {
        IntStream.range(0, (length() + PIECE - 1) / PIECE)
                .parallel()
                .map(piece -> piece * PIECE)
                .forEach(from -> give(from, Math.min(PIECE, length() - from), sink));
    }

    private void give(int from, int count, WeightSource.Sink sink) {
        ByteBuffer bytes = ByteBuffer.allocate(count * precision().bytes());
        copyTo(bytes, from, count);
        sink.fill(offset() + from, bytes);
    }

    /**
     * Creates a shard that takes ownership of the array.
     *
     * @param values weights, rounded to nearest if the precision is lower than float32
     */
    static WeightShard of(Precision precision, int index, long offset, float[] values) {
        return switch (precision) {
            case FLOAT32 -> new Full(index, offset, values);
            case BFLOAT16 -> new Half(index, offset, BFloat16.round(values, 0, values.length));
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

    /**
     * A shard in bfloat16.
     *
     * @param bits the values' bits, [length]
     */
    record Half(int index, long offset, short[] bits) implements WeightShard {
        @Override
        public int length() {
            return bits.length;
        }

        @Override
        public Precision precision() {
            return Precision.BFLOAT16;
        }

        @Override
        public float[] values() {
            return BFloat16.widen(bits);
        }

        @Override
        public void copyTo(ByteBuffer target, int from, int count) {
            target.order(ByteOrder.LITTLE_ENDIAN).asShortBuffer().put(0, bits, from, count);
        }

        @Override
        public WeightShard copy() {
            return this;
        }

        private Object writeReplace() {
            return ShardCodec.WEIGHTS.proxy(this);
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
            target.order(ByteOrder.LITTLE_ENDIAN).asShortBuffer().put(0, BFloat16.round(master, from, count));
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
