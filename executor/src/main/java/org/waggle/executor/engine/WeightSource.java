package org.waggle.executor.engine;

import java.nio.ByteBuffer;

/** Supplies the values of a flat parameter vector in chunks, in any order. */
@FunctionalInterface
public interface WeightSource {
    /** Receives chunks of a flat vector, possibly from several threads at once. */
    @FunctionalInterface
    interface Sink {
        /**
         * Copies a chunk into the vector.
         *
         * @param offset index of the chunk's first value in the flat vector
         * @param values little-endian values in the policy's precision (float32 for an adapter), from the buffer's
         *     position to its limit; the buffer is consumed
         */
        void fill(long offset, ByteBuffer values);

        /**
         * Copies a chunk that is already on a device.
         *
         * @param values float32, whatever the policy's precision
         * @return false if this sink accepts only bytes
         */
        default boolean copy(long offset, DeviceValues values) {
            return false;
        }

        /**
         * Copies {@code count} values of a vector of the same precision, on any device, from its index {@code first} to
         * the index {@code to}. Only a vector's sink can.
         */
        default void copy(long to, FlatVector source, long first, long count) {
            throw new UnsupportedOperationException("This sink accepts only bytes");
        }
    }

    /** Writes every value to the sink exactly once. */
    void copyTo(Sink sink);
}
